/** Notices changes of the kubeconfig without opening it. */
import { unwatchFile, watchFile } from 'node:fs';
import { stat } from 'node:fs/promises';
import { delimiter } from 'node:path';
import { kubeFolderPaths } from '#common/kubeFolder';
import type { Subscription } from '../common/emitter';

const POLL_MS = 3000;

export class KubeconfigFiles {
  private readonly paths: readonly string[];

  constructor(env: NodeJS.ProcessEnv) {
    const listed = (env['KUBECONFIG'] ?? '').split(delimiter).filter((path) => path !== '');
    this.paths = listed.length > 0 ? listed : kubeFolderPaths('config', env);
  }

  /** A text that changes when one of the files does. */
  async stamp(): Promise<string> {
    const stamps = this.paths.map(async (path) => {
      const file = await stat(path).catch(() => undefined);
      return [path, file?.mtimeMs, file?.size];
    });
    return JSON.stringify(await Promise.all(stamps));
  }

  /** Polls, because tools replace the file, and its folder may not exist yet. */
  watch(onChange: () => void): Subscription {
    const options = { interval: POLL_MS, persistent: false };
    for (const path of this.paths) watchFile(path, options, onChange);
    return {
      dispose: () => {
        for (const path of this.paths) unwatchFile(path, onChange);
      },
    };
  }
}
