import { expect, it, vi } from 'vitest';
import { CostBasis, EtcdCosts } from '#lsp/lists/etcdCosts';
import { servedTotal } from '#test/costPlans';

it.each(['before', 'after'])('keeps no list whose connection closed %s its end', async (when) => {
  const closing = new AbortController();
  const workOut = vi.fn();
  const basis = Object.assign(new CostBasis(), { prepared: {}, workOut });
  const costs = new EtcdCosts({} as ConstructorParameters<typeof EtcdCosts>[0]);
  if (when === 'before') closing.abort();
  const kept = [{ listId: 'list', total: servedTotal() }, basis, { closed: closing.signal }];
  costs.keep(...(kept as unknown as Parameters<EtcdCosts['keep']>));
  closing.abort();
  expect(await costs.workOut('list')).toMatchObject({ lists: [] });
  expect(workOut).not.toHaveBeenCalled();
});
