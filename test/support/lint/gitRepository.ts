/** Real Git repositories for the tests of `lint --base`. They need `git` on PATH. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { BaseReport, PlacedDiagnostic } from '#cli/lint/report';
import { runCommand } from '../processes/inProcess';
import { tempFolder } from '../tempFolder';

/** Contents by relative path. Null deletes a file or folder. */
export type Edits = Readonly<Record<string, string | Uint8Array | null>>;

export const GIT_ENV = {
  PATH: process.env['PATH'] ?? '',
  GIT_CONFIG_NOSYSTEM: '1',
  GIT_AUTHOR_NAME: 'Test',
  GIT_AUTHOR_EMAIL: 'test@example.invalid',
  GIT_COMMITTER_NAME: 'Test',
  GIT_COMMITTER_EMAIL: 'test@example.invalid',
};

export class Repository {
  readonly root = realpathSync(tempFolder({}, 'my repository-'));

  /** A repository whose branch `main` has one commit with these files. */
  static with(files: Edits): Repository {
    const repository = new Repository();
    repository.git(['init', '--quiet', '--initial-branch=main']);
    return repository.commit(files);
  }

  git(args: readonly string[], input = ''): string {
    const options = { env: GIT_ENV, input, encoding: 'utf8', stdio: 'pipe' } as const;
    return execFileSync('git', ['-C', this.root, ...args], options).trim();
  }

  edit(files: Edits): this {
    for (const [name, content] of Object.entries(files)) {
      const path = join(this.root, name);
      mkdirSync(dirname(path), { recursive: true });
      if (content === null) rmSync(path, { recursive: true });
      else writeFileSync(path, content);
    }
    return this;
  }

  commit(files: Edits = {}): this {
    this.edit(files).git(['add', '--all']);
    this.git(['commit', '--quiet', '--allow-empty', '--message=Change']);
    return this;
  }

  /** `refused` has a line such as `error a.yaml:7` for each `immutable-selector`, and `gaps` one such as `link a.yaml`. */
  async lint({ base = 'HEAD', paths = ['.'], flags = [] as string[], env = {} } = {}) {
    const whole = paths.map((path) => join(this.root, path));
    const result = await runCommand(['lint', '-ojson', `--base=${base}`, ...flags, ...whole], {
      env: { ...GIT_ENV, ...env },
    });
    const json = JSON.parse(result.stdout || '{}') as {
      findings?: PlacedDiagnostic[];
      base?: BaseReport;
    };

    const nameOf = (file: string): string => relative(this.root, file) || '.';
    const { findings = [] } = json;
    const changes = findings.filter(({ code }) => code === 'immutable-selector');
    return {
      ...result,
      base: json.base,
      otherFindings: findings.filter((each) => !changes.includes(each)),
      message: changes[0]?.message,
      refused: changes.map((it) => `${it.severity} ${nameOf(it.file)}:${it.start.line}`),
      changedGaps: json.base?.notCompared
        .filter((it) => it.mayHaveChanged)
        .map(({ file }) => nameOf(file)),
      gaps: json.base?.notCompared.map(({ file, reason }) => `${reason} ${nameOf(file)}`),
    };
  }
}

/** The selector's labels are on line 6. */
export const workload = (
  selector: string,
  { name = 'kiln', kind = 'Deployment', labels = selector, comment = '', metadata = '' } = {},
): string => `apiVersion: apps/v1
kind: ${kind}
metadata: {name: ${name}${metadata}}
spec:
  selector:
    matchLabels: {${selector}}${comment}
  template:
    metadata:
      labels: {${labels}}
    spec:
      containers: [{name: main, image: "kiln:1"}]
`;
