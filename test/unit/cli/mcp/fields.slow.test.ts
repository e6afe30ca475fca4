/** A new field of a command's JSON reaches assistants by default, so somebody must look at it first. */
import { describe, expect, it } from 'vitest';
import { MAX_TOOL_ROWS } from '#cli/mcp/resultText';
import { useFolder } from '#test/processes/inProcess';
import { askTool } from './ask';
import { fieldsIn } from './facts';
import { isListed } from './fields';
import { CASES } from './questions';
import { PLANTED, SOURCES, writeFiles } from './sources';

useFolder(writeFiles());

const WHAT_TO_DO = [
  "These fields now go to the provider of the assistant's model. For each one:",
  "- If it can hold an object's content or a manifest's text, or is a chart or a raw counter, drop it in server/cli/mcp/briefReports.ts.",
  '- Otherwise, list it in test/unit/cli/mcp/fields.ts. If it is a table that can get long, also add it to ROWS in server/cli/mcp/resultText.ts.',
].join('\n');

describe('an answer of MCP', () => {
  it.each(CASES)(
    'has only listed fields, and no value or content of an object: %s',
    async (_title, question, source) => {
      const input = { ...question.input, rows: MAX_TOOL_ROWS };
      const { text, isError } = await askTool({ ...question, input }, await SOURCES[source]());
      expect(isError, text).toBe(question.fails ?? false);

      const leaked = PLANTED.filter((planted) => text.includes(planted));
      expect(leaked, `Drop the field that has this text:\n${text}\n`).toEqual([]);

      const fields = [...new Set(fieldsIn(JSON.parse(text)))];
      const unlisted = fields.filter(
        (path) => !isListed(question.answeredBy ?? question.tool, path),
      );
      expect(unlisted, `${WHAT_TO_DO}\n`).toEqual([]);
    },
  );
});
