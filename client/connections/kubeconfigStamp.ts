import { stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';

/** A text that changes when a kubeconfig file does. Opens no file. */
export async function kubeconfigStamp(env: NodeJS.ProcessEnv): Promise<string> {
  const listed = (env['KUBECONFIG'] ?? '').split(delimiter).filter((path) => path !== '');
  const paths = listed.length > 0 ? listed : [join(env['HOME'] ?? homedir(), '.kube', 'config')];
  const stamps = paths.map(async (path) => {
    const file = await stat(path).catch(() => undefined);
    return [path, file?.mtimeMs, file?.size];
  });
  return JSON.stringify(await Promise.all(stamps));
}
