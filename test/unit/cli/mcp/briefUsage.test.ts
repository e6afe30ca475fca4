import { describe, expect, it } from 'vitest';
import { briefReport } from '#cli/mcp/briefReports';
import { resultText } from '#cli/mcp/resultText';
import type { CommandReport } from '#cli/reports/handOver';

function answerOf(resources: object[]): unknown {
  const report = { kind: 'usage', document: { resources } } as CommandReport;
  return JSON.parse(resultText(briefReport(report), {}));
}

describe("MCP's usage", () => {
  const events = { resource: 'events', objects: 90_000, bytes: null };
  const sized = ['pods', 'secrets', 'configmaps', 'nodes', 'services', 'endpoints'].map(
    (resource) => ({ resource, objects: 10, bytes: 5000 }),
  );

  it('keeps the count of a resource of unknown size, although its row is cut', () => {
    const empty = { resource: 'limitranges', objects: 0, bytes: null };

    expect(answerOf([...sized, events, empty])).toEqual({
      resources: sized.slice(0, 5),
      resourcesLeftOut: 3,
      unsized: [{ resource: 'events', objects: 90_000 }],
    });
  });

  it('does not repeat the table if no size is known', () => {
    expect(answerOf([events])).toEqual({ resources: [events] });
  });
});
