import { describe, expect, it } from 'vitest';
import { useFolder } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { askTool } from './ask';

const SCRIPT = [
  '#!/bin/sh',
  'SPACE=private',
  'kubectl get node a',
  'kubectl get "$1"',
  'kubectl get pods -n "$SPACE"',
  'kubectl get events -A',
].join('\n');

describe("MCP's explain", () => {
  useFolder(tempFolder({ 'job.sh': SCRIPT }));

  it('gives the costliest lists of a script first, since it cuts an answer at its end', async () => {
    const { text } = await askTool({ tool: 'explain', input: { query: SCRIPT } }, []);
    const { answers } = JSON.parse(text) as { answers: { line: number }[] };
    expect(answers.map(({ line }) => line)).toEqual([6, 5, 4, 3]);
  });

  it("does not resolve the variables of a script's file", async () => {
    const { text } = await askTool({ tool: 'explain', input: { query: './job.sh' } }, []);
    expect(text).toContain('LIST events');
    expect(text).not.toContain('private');
  });
});
