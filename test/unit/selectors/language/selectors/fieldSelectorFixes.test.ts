/** Field selectors that are wrong, or that can never match, and the fixes for them. */
import { describe, expect, it } from 'vitest';
import { parseFieldSelectorDetailed } from '#engine/kube/selectors/index';
import { checkFieldText } from '#selectors/language/selectors/checkSelector';
import { builtInSelectableFields } from '#selectors/language/selectors/selectableFields';
import { applyEdits, verbatimText } from '#common/sourceText/mappedText';

function check(resource: string, text: string) {
  const fields = builtInSelectableFields(resource);
  const [found] = checkFieldText(verbatimText(text, 0), fields).diagnostics;
  const fixed = found?.fixes.map(({ edits }) => applyEdits(text, edits)) ?? [];
  for (const each of fixed) {
    expect(parseFieldSelectorDetailed(each, fields?.transform).error).toBeNull();
  }
  return { code: found?.code, message: found?.message, fixed: fixed[0] };
}

describe('a field selector that the API server refuses', () => {
  it.each([
    ['metadata.name = foo', 'metadata.name=foo'],
    ['status.phase: Running', 'status.phase=Running'],
    ["status.phase==='Running'", 'status.phase=Running'],
    ['status.phase=Running && spec.nodename=a', 'status.phase=Running,spec.nodeName=a'],
    ['status.phase=Running and spec.nodeName=a', 'status.phase=Running,spec.nodeName=a'],
    ['status.phase=Running ; spec.nodeName=a', 'status.phase=Running,spec.nodeName=a'],
    ['status.podIP=10.0.0.1,fd00::6', undefined],
    ['status.podIPs=10.0.0.1,fd00::6', undefined],
  ])('%s becomes %s', (text, wanted) => {
    const { code, fixed } = check('pods', text);
    expect(code).toMatch(/^(?:field-selector|unsupported-field)$/);
    expect(fixed).toBe(wanted);
  });

  it('may have very many spaces', () => {
    const spaces = ' '.repeat(9_900);
    expect(check('pods', `a${spaces}b`).code).toBe('field-selector');
    expect(check('pods', `metadata.name${spaces}=b`).fixed).toBe('metadata.name=b');
  });
});

/** The API server reads all objects for each of these and returns an empty list. */
describe('a value that a field never has', () => {
  it.each([
    ['pods', 'status.phase=Evicted', undefined],
    ['pods', 'status.phase=running', 'status.phase=Running'],
    ['pods', 'status.phase=Completed', undefined],
    ['pods', "metadata.name='foo'", 'metadata.name=foo'],
    ['pods', 'metadata.name= foo', 'metadata.name=foo'],
    ['pods', 'status.podIPs=10.0.0.1', undefined],
    ['nodes', 'spec.unschedulable=True', 'spec.unschedulable=true'],
  ])('is reported for %s: %s', (resource, text, wanted) => {
    const { code, fixed } = check(resource, text);
    expect([code, fixed]).toEqual(['contradiction', wanted]);
  });

  it('is reported with the phase of such Pods', () => {
    expect(check('pods', 'status.phase=Evicted').message).toBe(
      'status.phase is never Evicted, only Pending, Running, Succeeded, Failed, Unknown. Such Pods are Failed, as others may be.',
    );
  });

  it('has no fix when no phase corresponds to it', () => {
    expect(check('pods', 'status.phase=Terminating')).toEqual({
      code: 'contradiction',
      message: 'Terminating is not a phase: such a Pod has metadata.deletionTimestamp.',
      fixed: undefined,
    });
  });

  it.each([
    ['pods', 'status.phase!=Failed'],
    ['namespaces', 'status.phase=Terminating'],
    ['events', 'type=Error'],
    ['pods', 'status.phase=Failed,spec.nodeName='],
    ['secrets', 'type=example.com/own'],
    ['widgets.example.com', 'status.phase=Evicted'],
  ])('is not reported for %s %s', (resource, text) => {
    expect(check(resource, text).code).toBeUndefined();
  });
});
