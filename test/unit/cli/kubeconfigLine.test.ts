import { expect, it } from 'vitest';
import { kubeconfigLine } from '#cli/serve/kubeconfigLine';

it.each([
  ['posix', '/tmp/a b/k', "export KUBECONFIG='/tmp/a b/k'"],
  ['fish', '/tmp/k', 'set -gx KUBECONFIG /tmp/k'],
  ['gitBash', 'C:\\Temp\\k', "export KUBECONFIG='C:\\Temp\\k'"],
  ['powershell', 'C:\\Temp\\k', '$env:KUBECONFIG = "C:\\Temp\\k"'],
  ['powershell', 'C:\\$a\\k', "$env:KUBECONFIG = 'C:\\$a\\k'"],
  ['cmd', 'C:\\A & B\\k', 'set "KUBECONFIG=C:\\A & B\\k"'],
] as const)('sets KUBECONFIG in %s to %s', (shell, file, line) => {
  expect(kubeconfigLine(file, shell)).toBe(line);
});
