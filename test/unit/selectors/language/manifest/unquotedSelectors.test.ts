import { describe, expect, it } from 'vitest';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import { fixed, found, selects, sites } from './support';

const words = (sign: string): string =>
  `${sign} is a shell operator: put the selector in single quotes.`;

describe('an unquoted selector that the shell splits', () => {
  it.each([
    ['run: kubectl get pods -l app in (a,b)\n', "run: kubectl get pods -l 'app in (a,b)'\n"],
    [
      'run: "kubectl get pods -l app notin (a) -A"\n',
      `run: "kubectl get pods -l 'app notin (a)' -A"\n`,
    ],
    [
      'run: "kubectl get pods -l app in (a,b),x=y -A"\n',
      `run: "kubectl get pods -l 'app in (a,b),x=y' -A"\n`,
    ],
    [
      'run: |\n  kubectl get pods --selector=app in (a) -o name # why\n  ls\n',
      "run: |\n  kubectl get pods --selector='app in (a)' -o name # why\n  ls\n",
    ],
    ['run: [kubectl get pods -l app in (a)]\n', "run: [kubectl get pods -l 'app in (a)']\n"],
  ])('is reported and fixed with quotes: %j', (text, wanted) => {
    expect(found(text)).toEqual([['label-selector', '(', words('(')]]);
    expect(sites(text)).toEqual([]);
    expect(fixed(text, 'label-selector')).toBe(wanted);
    expect(sites(wanted)[0]?.requirements).toHaveLength(wanted.includes('x=y') ? 2 : 1);
  });

  it('is reported when > redirects to a file by mistake', () => {
    const text = 'run: kubectl get pods -l count>5 -A\n';
    expect(found(text)).toEqual([['no-effect', '>', words('>')]]);
    const after = fixed(text, 'no-effect');
    expect(after).toBe("run: kubectl get pods -l 'count>5' -A\n");
    expect(selects(after)).toEqual(['pods -: count>5']);
  });

  it('has no fix when it contains a variable', () => {
    const [finding] = new ManifestFile('run: kubectl get pods -l app in ($X)\n').analyze()
      .diagnostics;
    expect(finding).toMatchObject({ code: 'label-selector', fixes: [] });
  });

  it('has no completions and no code actions', () => {
    const text = 'run: kubectl get pods -l app in (a,b)\n';
    const file = new ManifestFile(text);
    expect(file.completionContextAt(text.indexOf('pp'))).toMatchObject({ choices: [] });
    expect(file.codeActionsAt(text.indexOf('pp'))).toEqual([]);
  });

  it.each([
    ["run: kubectl get pods -l 'app in (a,b)'\n", 'app in (a,b)'],
    ['run: kubectl get pods -l app=x>5\n', 'app=x'],
    ['run: kubectl get pods -l app >5\n', 'app'],
    ['run: kubectl get pods -l app>out.txt\n', 'app'],
    ['run: kubectl get pods -l app in\n', 'app'],
    ['args: [kubectl, get, pods, -l, app, in, (a)]\n', 'app'],
  ])('is not reported in %j', (text, wanted) => {
    expect(found(text)).toEqual([]);
    expect(selects(text)).toEqual([`pods -: ${wanted}`]);
  });
});
