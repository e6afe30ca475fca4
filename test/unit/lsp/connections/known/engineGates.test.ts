import { expect, it } from 'vitest';
import { engineGates } from '#lsp/connections/known/engineGates';
import { ServerSettings } from '#lsp/editor/settings';

function gatesBy(featureGates: Record<string, boolean>, rangeStreamGate = true) {
  const settings = new ServerSettings(() => undefined);
  settings.update({ featureGates });
  return engineGates({ rangeStreamGate }, settings);
}

it("uses upstream's defaults for the newest version", () => {
  expect(gatesBy({})).toEqual({
    etcdRangeStream: true,
    allowUnsafeMalformedObjectDeletion: true,
    listFromCacheSnapshot: true,
    consistentListFromCacheSkipTimeoutFallback: false,
  });
});

it('applies the gates from the settings', () => {
  const named = {
    AllowUnsafeMalformedObjectDeletion: false,
    ListFromCacheSnapshot: false,
    ConsistentListFromCacheSkipTimeoutFallback: true,
  };
  expect(gatesBy(named, false)).toEqual({
    etcdRangeStream: false,
    allowUnsafeMalformedObjectDeletion: false,
    listFromCacheSnapshot: false,
    consistentListFromCacheSkipTimeoutFallback: true,
  });
});
