/** An assistant gets the terminal's facts, and no object's content. `questions.ts` has the questions. */
import { describe, expect, it } from 'vitest';
import { useFolder } from '#test/processes/inProcess';
import { askCommand, askTool } from './ask';
import { DROPPED_FACTS } from './droppedFacts';
import { missingLines, textsIn } from './facts';
import { CASES } from './questions';
import { SOURCES, writeFiles } from './sources';

useFolder(writeFiles());

const WHAT_TO_DO = [
  "Add the fact to the command's JSON, as a new field: MCP then passes it on, and fields.ts must list it.",
  'If only MCP lacks it, look at what server/cli/mcp/briefReports.ts drops, and at ROWS in resultText.ts.',
  'If it is no warning, note or remedy, or must stay in the terminal, say why in droppedFacts.ts.',
].join('\n');

describe('every warning, note and remedy of the terminal', () => {
  it.each(CASES)('is in MCP and in -o json: %s', async (_title, question, source) => {
    const flags = await SOURCES[source]();
    const terminal = await askCommand(question, flags, 'text');
    const json = await askCommand(question, flags, 'json');
    const answer = await askTool(question, flags);
    expect(answer.isError, answer.text).toBe(question.fails ?? false);
    if (!('rows' in question.input)) {
      expect(Buffer.byteLength(answer.text), 'Add the long list to ROWS.').toBeLessThanOrEqual(
        16_000,
      );
    }

    const isJson = /^[[{]/.test(json.stdout);
    const texts = {
      MCP: textsIn(JSON.parse(answer.text)),
      JSON: [...(isJson ? textsIn(JSON.parse(json.stdout)) : [json.stdout]), json.stderr],
    };
    const printed = terminal.stdout + terminal.stderr;
    expect(printed).not.toBe('');

    for (const form of ['MCP', 'JSON'] as const) {
      const excuses = DROPPED_FACTS.filter(({ from }) => from.includes(form));
      const missing = missingLines(printed, texts[form]).filter(
        (line) => !excuses.some(({ text }) => text.test(line)),
      );
      expect.soft(missing, `${form} lacks these lines.\n${WHAT_TO_DO}\n`).toEqual([]);
    }
  });
});
