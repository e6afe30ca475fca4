/**
 * Makes text safe for notifications and input boxes. VS Code turns `[x](command:y)` into a link
 * that runs a command, and names from etcd may contain one.
 */
export function noticeText(text: string): string {
  return text.replaceAll('](', '] (');
}
