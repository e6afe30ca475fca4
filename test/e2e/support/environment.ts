import { delimiter, join } from 'node:path';
import { patienceMs } from './waiting';

/** Variables of the test runner that would affect VS Code or its child processes. */
const outer =
  /^(VSCODE_|CODE_SERVER|ELECTRON_|VITEST|npm_|(NODE_OPTIONS|NODE_ENV|TEST|DEV|PROD|MODE|SSR|BASE_URL|PASSWORD|PORT)$)/;

/** The environment of a VS Code that takes `home` as the user's home folder. */
export function environmentWithHome(home: string): Record<string, string> {
  const kept = Object.entries(process.env).filter(([name]) => !outer.test(name));
  return {
    ...Object.fromEntries(kept),
    HOME: home,
    USERPROFILE: home,
    KUBECONFIG: join(home, '.kube', 'config'),
    XDG_CACHE_HOME: join(home, '.cache'),
    XDG_DATA_HOME: join(home, 'share'),
    XDG_CONFIG_HOME: join(home, 'config'),
  };
}

/** The environment of a code-server that keeps its settings and state under `home`. */
export function codeServerEnvironment(home: string): NodeJS.ProcessEnv {
  return {
    ...environmentWithHome(home),
    // For programs that tests write.
    PATH: [join(home, 'bin'), process.env['PATH']].join(delimiter),
    // No marketplace, which VS Code would contact at once.
    EXTENSIONS_GALLERY: '{"serviceUrl":""}',
    // A page that closes says so in a last message, which may get lost. VS Code then keeps the
    // extension host, and so our processes, for this many seconds. The default is three hours.
    CODE_SERVER_RECONNECTION_GRACE_TIME: String(patienceMs / 2 / 1000),
    SHELL: '/bin/bash',
  };
}
