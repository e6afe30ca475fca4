import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { requireOrSkip } from '#test/requireOrSkip';
import { findHelm, newestHelm } from '../../helm/helm.mjs';
import type { Workbench } from './workbench';

const helm = findHelm(newestHelm);
export const isHelmMissing = requireOrSkip('Helm', helm, 'see node test/programs/get.mjs');

/** Puts Helm on the PATH of VS Code until the test ends. */
export function installHelm(code: Workbench): void {
  const bin = join(code.server.address.home, 'bin');
  mkdirSync(bin, { recursive: true });
  symlinkSync(helm ?? '', join(bin, 'helm'));
  onTestFinished(() => rmSync(join(bin, 'helm')));
}
