import { expect, it } from 'vitest';
import { DEFAULT_ENDPOINT } from '../../../server/cli/args/connection';
import { reportError } from '../../../server/cli/describeError';
import { FLAG_REMEDIES } from '../../../server/cli/remedies';
import { EtcdError } from '../../../server/etcd/errors';
import { keptContext } from './support';

function hint(command: string): string {
  const { context, notes } = keptContext({ invocation: { program: 'etcd-list', argv: [command] } });
  const detail = { code: 'unavailable', fault: 'noListener', message: 'refused' } as const;
  reportError(new EtcdError({ ...detail, endpoint: DEFAULT_ENDPOINT }), context);
  return notes.join('\n');
}

it.each(['get', 'run', 'usage'])('%s advises --context if the default etcd is down', (command) => {
  expect(hint(command)).toContain('--context');
});

it.each(['serve', 'history', 'compare', 'probe'])('%s does not advise --context', (command) => {
  expect(hint(command)).toContain('name your etcd with --endpoints');
  expect(hint(command)).not.toContain('--context');
});

it('does not advise --context in a served reply', () => {
  expect(FLAG_REMEDIES.checkEndpoint?.(DEFAULT_ENDPOINT)).not.toContain('--context');
});
