import { describe, expect, it } from 'vitest';
import { deployment, messages, object, service } from './support';

describe('the object that a warning names', () => {
  const SERVICE = service('shop', 'app: shop, part: checkout');
  const NAMESAKE = deployment('shop', 'app: store, part: front');

  it('is the one with the fewest differences, not the one with the same name', () => {
    const files = { 'a.yaml': SERVICE + NAMESAKE, 'b.yaml': deployment('till', 'app: shop') };
    expect(messages(files)).toEqual([
      'This Service selects no Pod: Deployment till (b.yaml:2) has no label part=checkout.',
    ]);
  });

  it('is the one with a typo, not the one with another value', () => {
    const files = {
      'a.yaml': SERVICE + deployment('shop', 'app: shop, part: front'),
      'b.yaml': deployment('till', 'app: shop, part: chekout'),
    };
    expect(messages(files)).toEqual([expect.stringContaining('Deployment till')]);
  });

  it('is the one with the same name if the closer one has a Service of its own', () => {
    const till = deployment('till', 'app: shop, part: till') + service('till', 'part: till');
    expect(messages({ 'a.yaml': SERVICE + NAMESAKE, 'b.yaml': till })).toEqual([
      expect.stringContaining('Deployment shop'),
    ]);
  });

  it("does not hide the warning beside an operator's object", () => {
    const others = deployment('till', 'app: shop') + object('db.example/v1', 'Database', 'books');
    expect(messages({ 'a.yaml': SERVICE + NAMESAKE, 'b.yaml': others })).toEqual([
      expect.stringContaining('Deployment till'),
    ]);
  });
});
