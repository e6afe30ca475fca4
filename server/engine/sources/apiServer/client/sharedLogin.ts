/** The one login of all requests to a context, renewed when it has expired or is refused. */
import type { Agent } from 'node:http';
import type { Clock } from '#common/time/clock';
import { SharedWork, type Call, type LoginPolicy, type StartedPrograms } from './call';
import type { ContextSettings } from './contextSettings';
import type { Deadline } from './deadline';
import {
  KubeconfigChangedError,
  KubeconfigGoneError,
  LoginCancelledError,
  NeedsKubectlError,
} from './errors';
import type { KubectlOptions } from './kubectl';
import { logIn, sameCredentials, type Login } from './login';
import { isAtTerminal, LoginWait, waitsForUser, type LoginAudience } from './loginWait';
import { isServiceAccountToken } from './podKubeconfig';

/** A plugin's bad login is not repeated sooner, so the requests of one command ask the user once. */
const LOGIN_PAUSE_MS = 3000;

export interface SharedLoginOptions extends LoginAudience {
  readonly onNewCredentials?: () => void;
  readonly clock: Clock;
}

/** Reads the kubeconfig again. Throws if the context's cluster or user has changed. */
export type ReadSettings = (options: KubectlOptions) => Promise<ContextSettings>;

export class SharedLogin {
  private readonly renewal = new SharedWork((programs) => this.renew(programs));
  private login: Login | undefined;
  /** The latest login, even if it has expired or was refused. */
  private previous: Login | undefined;
  private failure: Error | undefined;
  /** Monotonic. Until then, a login that failed or was never accepted is not repeated. */
  private pausedUntil = 0;
  /** The deadlines of the requests that wait for the login. */
  private readonly deadlines = new Set<Deadline>();
  /** Whether the latest plugin has printed a message, such as a device code. */
  private hasMessage = false;
  /** The kubeconfig last named another cluster or user, so the old settings must not serve. */
  private isOutdated = false;
  /** The user cancelled a login, and none has succeeded since. */
  private wasCancelled = false;
  /** Why the latest login has kept its token, although the token file may have a newer one. */
  whyTokenIsKept: KubeconfigGoneError | undefined;

  constructor(
    private settings: ContextSettings,
    private readonly options: SharedLoginOptions,
    private readonly readSettings: ReadSettings,
  ) {}

  /**
   * Returns the login for a request, and logs in first if that is needed and the call's policy
   * allows it.
   */
  async current(call: Call): Promise<Login> {
    const { clock } = this.options;
    const policy = this.policyOf(call);
    if (policy === 'never' && this.previous !== undefined) return this.previous;

    if (policy === 'always') {
      // A retry of the same request uses the new login.
      call.loginPolicy = 'ifNeeded';
    } else if (this.login !== undefined && this.login.expiresAt > clock.now()) {
      return this.login;
    }

    const needsUser = this.wasCancelled && !this.renewal.isRunning;
    if (policy === 'unlessCancelled' && needsUser) throw new LoginCancelledError();
    if (this.failure !== undefined && this.isPaused) throw this.failure;

    const joinsPromptedLogin = this.hasMessage && this.deadlines.size > 0;

    // The time that a person takes to log in does not count against the timeout.
    if (this.waitsForLogin || joinsPromptedLogin) call.deadline.pause();
    this.deadlines.add(call.deadline);
    try {
      call.isLoggingIn = true;
      const login = await this.renewal.join(call);
      call.isLoggingIn = false;
      return login;
    } finally {
      this.deadlines.delete(call.deadline);
      call.deadline.resume();
    }
  }

  /** Notes that the server accepted a login, so that a later refusal may renew it at once. */
  accepted(login: Login): void {
    if (login === this.login) this.pausedUntil = 0;
  }

  /** Replaces a login that the server refused. Returns whether the credentials changed. */
  async replace(login: Login, call: Call): Promise<boolean> {
    if (this.policyOf(call) === 'never') return false;

    // Another request may have replaced it already.
    if (login === this.login) {
      if (this.isPaused) return false;

      this.close();
    }

    return !sameCredentials(login, await this.current(call));
  }

  /** The next request reads the credentials again, unless that would start a plugin. */
  forgetStored(): void {
    if (!this.settings.user.exec) this.close();
  }

  /** The next request with this number, or else with any, opens a new connection. */
  disconnect(connection?: number): void {
    if (this.login !== undefined) closeIdleSockets(this.login.agent, connection);
  }

  /** Drops the login and its connections. Requests that are running may finish. */
  close(): void {
    if (this.login !== undefined) Object.assign(this.login.agent, { keepAlive: false });
    this.disconnect();
    this.login = undefined;
  }

  /** Reading stored credentials bothers nobody, so the policies apply only to a plugin. */
  private policyOf({ loginPolicy }: Call): LoginPolicy {
    return this.settings.user.exec ? loginPolicy : 'ifNeeded';
  }

  private get waitsForLogin(): boolean {
    // A token file may be a pipe, which a password manager fills once the user agrees.
    return this.settings.user.exec ? waitsForUser(this.options) : isAtTerminal(this.options);
  }

  private get isPaused(): boolean {
    return Boolean(this.settings.user.exec) && this.options.clock.monotonic() < this.pausedUntil;
  }

  /** Reads the kubeconfig again. Returns the error if a file is missing, so that the old settings serve. */
  private async updateSettings(options: KubectlOptions): Promise<KubeconfigGoneError | undefined> {
    try {
      this.settings = await this.readSettings(options);
      this.isOutdated = false;
      return undefined;
    } catch (error) {
      const lacksToken = this.settings.user.tokenFile !== '' && this.previous === undefined;
      if (error instanceof KubeconfigGoneError && !this.isOutdated && !lacksToken) return error;

      this.isOutdated ||= error instanceof KubeconfigChangedError;
      throw error;
    }
  }

  /** Reads the kubeconfig again, and logs in. Keeps the old login until the new one has arrived. */
  private async renew({ options }: StartedPrograms): Promise<Login> {
    const { canPrompt, lendTerminal, showLogin, clock } = this.options;
    this.failure = undefined;
    this.hasMessage = false;
    const missing = await this.updateSettings(options);

    // Without the kubeconfig, we cannot tell whose token its token file now holds.
    const { tokenFile } = this.settings.user;
    const mayBeForeign = tokenFile !== '' && !isServiceAccountToken(tokenFile);
    this.whyTokenIsKept = mayBeForeign ? missing : undefined;
    const keptToken = this.whyTokenIsKept && this.previous?.token;
    const wait: LoginWait = new LoginWait(showLogin, () => {
      if (this.options.limitsLogin === true) return;

      // A device code may be valid for 15 minutes or more. The plugin knows when to give up.
      wait.liftLimit();
      this.hasMessage = true;
      for (const deadline of this.deadlines) deadline.pause();
    });

    // A plugin that opens a browser may print nothing.
    if (this.settings.user.exec) wait.show();
    if (this.settings.user.exec && this.options.limitsLogin === true) wait.liftLimit();
    if (this.waitsForLogin) for (const deadline of this.deadlines) deadline.pause();
    try {
      const loginOptions = { ...wait.watch(options), canPrompt, lendTerminal, clock };
      const login = await logIn(this.settings, loginOptions, keptToken);
      options.signal.throwIfAborted();
      this.close();
      this.wasCancelled = false;
      if (this.previous && !sameCredentials(this.previous, login)) {
        this.options.onNewCredentials?.();
      }

      this.login = login;
      this.previous = login;
      return login;
    } catch (error) {
      if (!options.signal.aborted) this.failure = error as Error;
      this.wasCancelled ||= error instanceof LoginCancelledError;

      // If kubectl tries next, its login decides.
      wait.end(!(error instanceof NeedsKubectlError));
      throw error;
    } finally {
      wait.end();
      if (!options.signal.aborted) this.pausedUntil = clock.monotonic() + LOGIN_PAUSE_MS;
    }
  }
}

function closeIdleSockets({ freeSockets }: Agent, connection: number | undefined): void {
  for (const [pool, sockets = []] of Object.entries(freeSockets)) {
    // `logIn` ends the name of each pool with the connection's number.
    const isChosen = connection === undefined || pool.endsWith(`:${connection}`);
    if (isChosen) for (const socket of sockets) socket.destroy();
  }
}
