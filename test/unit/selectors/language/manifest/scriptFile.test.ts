import { describe, expect, it } from 'vitest';
import { applyEdits } from '#common/sourceText/mappedText';
import { openDocument } from '#selectors/language/openDocument';

const open = (uri: string, text: string, languageId = '') =>
  openDocument({ uri, languageId, text, isNamed: true })!;

/** Each diagnostic as its line and code. */
function found(uri: string, text: string, languageId?: string): string[] {
  const { diagnostics } = open(uri, text, languageId).analyze();
  return diagnostics.map(
    ({ span, code }) => `${text.slice(0, span.start).split('\n').length} ${code}`,
  );
}

const BROKEN = "kubectl get pods -l 'app in (oven'";

describe('a shell script', () => {
  it.each([
    ['bake.sh', '', ''],
    ['bake', '#!/usr/bin/env bash', ''],
    ['untitled:1', '', 'shellscript'],
  ])('is recognized as %s', (uri, head, languageId) => {
    expect(found(uri, `${head}\nset -e\n${BROKEN}\n`, languageId)).toEqual(['3 label-selector']);
  });

  it.each(['$KUBECTL', '"$KUBECTL"', '"${KUBECTL}"', '${KUBECTL:-kubectl}'])(
    'gets an error after %s',
    (program) => {
      const command = BROKEN.replace('kubectl', program);
      expect(found('bake.sh', command)).toEqual(['1 label-selector']);
      expect(found('ci.yaml', `steps:\n  - run: |\n      ${command}\n`, 'yaml')).toEqual([
        '3 label-selector',
      ]);
      expect(
        found('bake.sh', `echo ${command}\n${BROKEN.replace('kubectl', '$KUBECTL_LOG')}`),
      ).toEqual([]);
    },
  );

  it('gets no diagnostic for variables, comments, messages and here documents', () => {
    const text = `kubectl get pods -l "app=$1"\n# ${BROKEN}\necho ${BROKEN}\ncat <<END\n${BROKEN}\nEND\n`;
    expect(found('bake.sh', text)).toEqual([]);
  });

  it('gets a check of its field selectors, also with CRLF', () => {
    const text = 'cd /\r\nkubectl get pods \\\r\n  --field-selector spec.oven=hot\r\n';
    expect(found('bake.sh', text)).toEqual(['3 unsupported-field']);
  });

  it('gets fixes without the quotes of YAML', () => {
    const text = `${BROKEN} -o name\n`;
    const [first] = open('bake.sh', text).analyze().diagnostics;
    expect(applyEdits(text, first!.fixes[0]!.edits)).toBe(text.replace('oven', 'oven)'));
  });

  it('gets completions in a selector', () => {
    const text = 'kubectl get pods -l app=ov';
    expect(open('bake.sh', text).completionContextAt(text.length)).toMatchObject({
      kind: 'labelValue',
      key: 'app',
      typed: 'ov',
    });
  });
});

describe('the script of sh -c', () => {
  it.each([
    `bash -c "${BROKEN}"`,
    `sudo /bin/sh -ec "cd /; ${BROKEN} | wc -l"`,
    `sh -c 'kubectl get pods -l "app in (oven"' sh kitchen`,
  ])('is checked in a script, a Makefile and a CI step: %s', (command) => {
    expect(found('bake.sh', `set -e\n${command}\n`)).toEqual(['2 label-selector']);
    expect(found('Makefile', `pods:\n\t@${command}\n`)).toEqual(['2 label-selector']);
    expect(found('ci.yaml', `run: |\n  ${command}\n`, 'yaml')).toEqual(['2 label-selector']);
  });

  it('gets its mark on the wrong word, behind escaped quotes', () => {
    const text = 'bash -c "kubectl get pods -n \\"a\\" -l \\"app=-oven\\""';
    const spans = open('bake.sh', text)
      .analyze()
      .diagnostics.map(({ span }) => span);
    expect(spans.map(({ start, end }) => text.slice(start, end))).toEqual(['-oven']);
  });

  it.each([
    `bash -c "kubectl get pods -l 'app in (oven)'"`,
    `bash -c "kubectl get pods -l 'app in ($APPS'"`,
    `bash -c 'kubectl get pods -l "app in ($1"'`,
    `bash -c "echo ${BROKEN}"`,
    `echo bash -c "${BROKEN}"`,
    `bash bake.sh -c "${BROKEN}"`,
    `xargs -I @ sh -c 'kubectl get pods -l app=@'`,
    `bash -c 'kubectl get pods -l ''app in (oven)'''`,
    `bash -c "kubectl get pods -l ""app in (oven)"""`,
  ])('gets no diagnostic for %s', (command) => {
    expect(found('bake.sh', command)).toEqual([]);
  });
});

describe('a Makefile', () => {
  it.each(['Makefile', 'GNUmakefile', 'rules.mk'])('is recognized as %s', (uri) => {
    expect(found(uri, `pods: it's\n\t${BROKEN}\n`)).toEqual(['2 label-selector']);
  });

  it.each([
    `\t@${BROKEN}`,
    `\t-${BROKEN.replace('kubectl', '$(KUBECTL)')}`,
    `\t$(Q)${BROKEN}`,
    `\t$(HIDE)${BROKEN.replace('kubectl', '$(KUBECTL)')}`,
    `b: a ; @${BROKEN}`,
    `PODS := $(shell ${BROKEN})`,
  ])('gets an error for %j', (line) => {
    expect(found('Makefile', `pods:\n\t@# don't\n${line}\n`)).toEqual(['3 label-selector']);
  });

  it('keeps the flag at the start of a continued line', () => {
    const text = "pods:\n\tkubectl get pods \\\n\t-l 'app in (oven'\n";
    expect(found('Makefile', text)).toEqual(['3 label-selector']);
  });

  it.each([
    "\tkubectl get pods -l 'app=$(APP)'",
    "\tkubectl get pods -l 'app=$*'",
    '\tkubectl get pods -l app=$$APP',
    '\tkubectl get pods -l app=oven,\\\n\ttier=hot',
    "\tsh -c 'kubectl get pods -l app=oven,\\\r\n\ttier=hot'",
    `\t@echo ${BROKEN}`,
    `\t$(info run ${BROKEN})`,
    `HELP := a; ${BROKEN}`,
    `HELP = ${BROKEN}`,
  ])('gets no diagnostic for %j', (line) => {
    expect(found('Makefile', `pods:\n${line}\n`)).toEqual([]);
  });
});

it.each(['\n', '\r\n', '\r'])('finds the same faults if lines end with %j', (end) => {
  const marked = (uri: string, lines: readonly string[]): string[] => {
    const text = lines.join(end);
    const { diagnostics } = open(uri, text).analyze();
    return diagnostics.map(
      ({ span, code }) => `${text.slice(0, span.start).split(end).length} ${code}`,
    );
  };
  const command = ['\tkubectl get pods \\', "\t-l 'app in (oven'", ''];
  expect(marked('bake.sh', ['#!/bin/sh', ...command])).toEqual(['3 label-selector']);
  expect(marked('Makefile', ['pods:', ...command])).toEqual(['3 label-selector']);
});

it('ends a here-document of a recipe at its delimiter, after the tab', () => {
  const text = `.ONESHELL:\nhelp:\n\tcat <<END\n\t${BROKEN}\n\tEND\n\t${BROKEN}\n`;
  expect(found('Makefile', text)).toEqual(['6 label-selector']);
});
