import { spawnSync } from 'node:child_process';

/** Installs packages of conda-forge, such as `nodejs=22`, into the new folder `env`. */
export function condaInstall(env, specs) {
  const args = ['create', '-y', '-q', '-p', env, '-c', 'conda-forge', ...specs];
  const { error, status, stderr } = spawnSync('micromamba', args, { encoding: 'utf8' });
  if (error?.code === 'ENOENT') throw new Error('micromamba is not installed');
  if (error) throw error;
  if (status !== 0) throw new Error(`micromamba: ${stderr.trim().split('\n').at(-1)}`);
}
