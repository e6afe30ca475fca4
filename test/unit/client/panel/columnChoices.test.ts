import { expect, it } from 'vitest';
import { ColumnChoices } from '#client/panel/columnChoices';
import { FakeMemory } from '../support';

const choice = { shown: ['name'], widths: [{ id: 'name', width: 300 }] };

it('stores and removes the columns of each resource', async () => {
  const memory = new FakeMemory();
  const choices = new ColumnChoices(memory);
  expect(choices.all()).toEqual({});
  await choices.keep('pods', choice);
  await choices.keep('nodes', { widths: [] });
  expect(new ColumnChoices(memory).all()).toEqual({ pods: choice, nodes: { widths: [] } });
  await choices.keep('pods', null);
  expect(choices.all()).toEqual({ nodes: { widths: [] } });
});

it('ignores stored values of another format, and limits the number of entries', async () => {
  const memory = new FakeMemory();
  await memory.update('etcdList.columns', { pods: choice, nodes: 7 });
  const choices = new ColumnChoices(memory);
  expect(choices.all()).toEqual({ pods: choice });
  for (let n = 0; n < 201; n++) await choices.keep(`r${n}`, { widths: [] });
  expect(Object.keys(choices.all())).toHaveLength(200);
});
