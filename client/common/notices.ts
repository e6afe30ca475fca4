/** Notifications and questions. Every one goes through here, so that none of its text is a link. */
import { commands, ProgressLocation, QuickInputButtons, ThemeIcon, window } from 'vscode';
import type { CancellationToken } from 'vscode';
import { settingIn, settingsSection } from '#protocol/names';

const OPEN_SETTING = 'Open setting';

/** Opens the Settings editor at one setting or, without an id, at all of the extension's. */
export async function openSetting(id: string | undefined): Promise<void> {
  const query = id === undefined ? settingsSection : `@id:${id}`;
  await commands.executeCommand('workbench.action.openSettings', query);
}

/** Resolves with the chosen action; undefined if the user closed the notification. */
type Show = (text: string, ...actions: readonly string[]) => Promise<string | undefined>;

/** Makes a function that shows notifications. A text that names a setting gets a button that opens it. */
function notifier(method: `show${'Information' | 'Warning' | 'Error'}Message`): Show {
  return async (text, ...actions) => {
    const setting = settingIn(text);
    const buttons = setting === undefined ? actions : [OPEN_SETTING, ...actions];
    const choice = await window[method](notificationText(text), ...buttons);
    if (choice !== OPEN_SETTING) return choice;

    await openSetting(setting);
    return undefined;
  };
}

export const showInformation = notifier('showInformationMessage');
export const showWarning = notifier('showWarningMessage');
export const showError = notifier('showErrorMessage');

/** Asks in a dialog, whose first button is the default. Undefined if the user cancels. */
export async function askChoice(text: string, ...buttons: string[]): Promise<string | undefined> {
  return window.showWarningMessage(notificationText(text), { modal: true }, ...buttons);
}

export async function confirmed(text: string, yes: string): Promise<boolean> {
  return (await askChoice(text, yes)) === yes;
}

/** A progress indicator that the user can cancel. */
export interface Shown {
  readonly token: CancellationToken;
  readonly report: (text: string) => void;
}

/** Runs the work, and shows a notification with its progress and a Cancel button until it ends. */
export function showProgress<T>(title: string, work: (shown: Shown) => Promise<T>): PromiseLike<T> {
  const location = ProgressLocation.Notification;
  return window.withProgress(
    { location, title: notificationText(title), cancellable: true },
    (progress, token) =>
      work({
        token,
        report: (text) => progress.report({ message: notificationText(text) }),
      }),
  );
}

/** Shows progress in the status bar if the work takes more than a moment. */
export async function whileBusy<T>(title: string, work: () => Promise<T>): Promise<T> {
  return window.withProgress(
    { location: ProgressLocation.Window, title: notificationText(title) },
    work,
  );
}

export interface NoticeQuestion {
  readonly title: string;
  readonly prompt: string;
  readonly value?: string;
  readonly placeHolder?: string;
  readonly password?: boolean;
  /** Gives a password's box a Back button, which dismisses it. */
  readonly canGoBack?: boolean;
  /** Returns a validation message, or undefined if the text is valid. */
  readonly problem?: (text: string) => string | undefined;
}

/** Asks for one line of text. Stays open when it loses focus; undefined if dismissed. */
export async function askText({
  problem,
  prompt,
  ...rest
}: NoticeQuestion): Promise<string | undefined> {
  const validateInput = (text: string): string | undefined => {
    const found = problem?.(text);
    return found === undefined ? undefined : notificationText(found);
  };

  const options = { ...rest, prompt: notificationText(prompt), ignoreFocusOut: true };
  if (rest.password) return askPassword(options, validateInput);

  await new Promise((resolve) => setTimeout(resolve, PAGE_FOCUS_MS));
  return window.showInputBox({ ...options, validateInput });
}

/**
 * About 50 ms after a prompt closes, VS Code gives the focus back to the page below, even if the
 * next prompt is open. Taking it back as `askPassword` does would deselect a suggested value.
 */
const PAGE_FOCUS_MS = 150;
const HOLD_FOCUS_MS = 2000;
const FOCUS_PAUSE_MS = 50;
/** VS Code moves a selection past the end of the text to its end. */
const PAST_THE_END = 1_000_000;

/**
 * Asks for a password in a box that holds the focus. VS Code focuses a page some time after it shows
 * it, and reports neither that nor a prompt's loss of the focus. So a new prompt takes it back for a
 * while. Later, the user may leave to copy a text.
 */
function askPassword(
  { title, prompt, placeHolder, canGoBack }: Omit<NoticeQuestion, 'problem'>,
  problem: (text: string) => string | undefined,
): Promise<string | undefined> {
  const box = window.createInputBox();
  box.title = title;
  box.prompt = prompt;
  box.placeholder = placeHolder;
  box.password = true;
  if (canGoBack) box.buttons = [QuickInputButtons.Back];
  box.ignoreFocusOut = true;

  // Setting the selection focuses the box. The command `focusQuickOpen` does not.
  const holding = setInterval(() => {
    box.valueSelection = [PAST_THE_END, PAST_THE_END];
  }, FOCUS_PAUSE_MS);
  setTimeout(() => clearInterval(holding), HOLD_FOCUS_MS);
  return new Promise((resolve) => {
    const end = (value: string | undefined): void => {
      clearInterval(holding);
      resolve(value);
      box.dispose();
    };

    box.onDidChangeValue((value) => {
      box.validationMessage = problem(value);
    });
    box.onDidAccept(() => {
      box.validationMessage = problem(box.value);
      if (box.validationMessage === undefined) end(box.value);
    });
    box.onDidTriggerButton(() => end(undefined));
    box.onDidHide(() => end(undefined));
    box.show();
  });
}

export interface PathQuestion extends Pick<NoticeQuestion, 'title' | 'prompt' | 'placeHolder'> {
  readonly value: string;
  /** What is wrong with the value, shown until it changes; empty for nothing. */
  readonly problem: string;
  /** Opens the file picker; undefined when it was closed. */
  readonly pick: (value: string) => Promise<string | undefined>;
}

/** Asks for a path, which the user types or picks with a button of the box. */
export function askPath({
  title,
  prompt,
  value,
  placeHolder,
  problem,
  pick,
}: PathQuestion): Promise<string | undefined> {
  const box = window.createInputBox();
  box.title = title;
  box.prompt = notificationText(prompt);
  box.value = value;
  box.placeholder = placeHolder;
  box.ignoreFocusOut = true;
  box.validationMessage = notificationText(problem);
  box.buttons = [{ iconPath: new ThemeIcon('folder-opened'), tooltip: 'Choose a file' }];
  return new Promise((resolve) => {
    // The picker takes the place of the box for a while.
    let isPicking = false;
    const end = (value: string | undefined): void => {
      resolve(value);
      box.dispose();
    };

    box.onDidChangeValue(() => {
      box.validationMessage = undefined;
    });
    box.onDidTriggerButton(async () => {
      isPicking = true;
      const path = await pick(box.value);
      isPicking = false;
      if (path !== undefined) box.value = path;
      box.show();
    });
    box.onDidAccept(() => end(box.value));
    box.onDidHide(() => {
      if (!isPicking) end(undefined);
    });
    box.show();
  });
}

/**
 * Makes text safe for notifications and input boxes. VS Code turns `[x](command:y)` into a link
 * that runs a command, and names from etcd may contain one.
 */
export function notificationText(text: string): string {
  return text.replaceAll('](', '] (');
}
