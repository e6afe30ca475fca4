/** The workspace's project files, with the user's own settings over them. */
import { ProjectFiles, type ProjectSearch } from '#selectors/checks/project/projectFiles';
import { isBelow, localPath } from '#common/files/localPath';
import type { DiagnosticCode, Severities } from '#selectors/language/diagnostics';
import { DIAGNOSTICS, ruleOf } from '#selectors/language/rules';

const ALL_OFF: Severities = Object.fromEntries(
  Object.keys(DIAGNOSTICS).map((code) => [code, 'off']),
);

/** The severities for the document with this URI. */
export type SeveritiesOf = (uri: string) => Severities | Promise<Severities>;

export interface ProjectParts {
  readonly folders: () => Promise<string[]>;
  /** Whether a project file above the workspace's folders may be read. */
  readonly mayLeave: () => boolean;
  /** Only those that the user has set. */
  readonly ownSeverities: () => Severities;
  readonly onRead: NonNullable<ProjectSearch['onRead']>;
}

export class ProjectSettings {
  private found: Promise<ProjectFiles> | undefined;

  constructor(private readonly parts: ProjectParts) {}

  /** Call it when the workspace's files or folders change. */
  forget(): void {
    this.found = undefined;
  }

  files(): Promise<ProjectFiles> {
    return (this.found ??= this.search());
  }

  async severities(uri: string): Promise<Severities> {
    const path = localPath(uri);
    const file = path === undefined ? undefined : (await this.files()).of(path);
    if (file === 'excluded') return ALL_OFF;

    const own = this.parts.ownSeverities();

    // The user's setting for a wider code also wins.
    const shared = Object.entries(file?.severities ?? {}).filter(([code]) => {
      const { partOf, followsSetting = partOf } = ruleOf(code as DiagnosticCode);
      return followsSetting === undefined || own[followsSetting] === undefined;
    });
    return { ...Object.fromEntries(shared), ...own };
  }

  private async search(): Promise<ProjectFiles> {
    const checked = await this.parts.folders();
    return new ProjectFiles({
      checked,
      mayEnter: (folder) => this.parts.mayLeave() || checked.some((each) => isBelow(each, folder)),
      onRead: this.parts.onRead,
    });
  }
}
