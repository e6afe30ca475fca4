/** Compares the open manifests with the connected cluster. An edit causes no request. */
import type { TextDocuments } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { appliedFiles, type AppliedFiles } from '#selectors/checks/cluster/appliedFiles';
import { namespacesOf } from '#selectors/checks/cluster/appliedIndex';
import { ClusterView, readCluster } from '#selectors/checks/cluster/clusterView';
import type { StoredObjects } from '#selectors/checks/cluster/storedObjects';
import { localPath } from '#common/files/localPath';
import { isTemplate } from '#selectors/helm/find';
import { nameStem, type ObjectIndex } from '#selectors/language/across/objectIndex';
import type { Overlays } from '#selectors/language/kustomize/overlays';
import { SERVER_KINDS } from '#selectors/language/manifest/summaries/summarizeMonitoring';
import { unlessAborted } from '../../editor/failures';
import type { LabelStore } from '../../labelIndexes/labelStore';
import type { OpenCharts } from '../charts/openCharts';
import type { WorkspaceObjects } from '../workspace/workspaceObjects';

/** A slow cluster must not hold up a check of files. Its findings then come later. */
const MAX_WAIT_MS = 10_000;
/** A file may need the names of the CRDs before it can ask for a custom resource's labels. */
const READ_ROUNDS = 2;

export class OpenCluster {
  /** The open files. */
  private readonly paths = new Set<string>();
  /** Set if kustomizations outside the workspace may build an open file. */
  private overlays: Overlays | undefined;
  private latest:
    { readonly version: string; readonly rendered: object; readonly view: ClusterView } | undefined;
  /** The open templates whose read waits for Helm. */
  private readonly unrendered = new Set<string>();
  private documents: TextDocuments<TextDocument> | undefined;
  private index: ((document: TextDocument) => Promise<void>) | undefined;
  /** Resolves when the reads for all open documents are in the store's queue. */
  private queued: Promise<unknown> = Promise.resolve();

  constructor(
    readonly store: LabelStore,
    private readonly objects: WorkspaceObjects,
    private readonly charts: Pick<OpenCharts, 'applied'>,
  ) {}

  /** For objects that name none. Without a context, nobody has said where they go. */
  get namespace(): string | undefined {
    const { connection } = this.store;
    if (connection?.id.kind !== 'context') return undefined;
    return connection.source.defaultNamespace ?? 'default';
  }

  /** Reads after a connection, and when a file is opened or saved. `index` puts a document into the workspace. */
  follow(
    documents: TextDocuments<TextDocument>,
    index: (document: TextDocument) => Promise<void>,
  ): void {
    this.index = index;
    this.documents = documents;
    documents.onDidOpen(({ document }) => void this.readFor(document));
    documents.onDidSave(({ document }) => void this.readFor(document));
    let followed = this.store.connection;
    this.store.onChanged(() => {
      if (followed === this.store.connection) return;

      followed = this.store.connection;
      const readAgain = (): void => {
        this.store.drop();
        this.readAll();
      };

      if (followed) followed.onForgotten = readAgain;
      this.readAll();
    });
  }

  /**
   * Forgets what was read from the cluster, and waits a while until the open files have it again.
   * `requestLabels` queues the reads that a document's lenses would.
   */
  async readAgain(requestLabels: (document: TextDocument) => Promise<void>): Promise<void> {
    const { connection } = this.store;
    if (connection === undefined) return;

    connection.forgetReads();
    const timeout = AbortSignal.timeout(MAX_WAIT_MS);
    const read = async (): Promise<void> => {
      await this.queued;
      for (let round = 0; round < READ_ROUNDS && !timeout.aborted; round++) {
        for (const document of this.documents?.all() ?? []) await requestLabels(document);
        await this.store.whenIdle();
      }
    };

    await unlessAborted(read(), timeout).catch(() => undefined);
  }

  /** Queues the reads that an open document needs. */
  async readFor(document: TextDocument): Promise<void> {
    if (this.store.connection === undefined) return;

    await this.index?.(document);
    if (this.documents?.get(document.uri) === document) await this.read(document.uri);
  }

  private readAll(): void {
    const all = this.documents?.all() ?? [];
    this.queued = Promise.all(all.map((document) => this.readFor(document)));
  }

  /** Reads what the open files need, if it is missing or old. */
  private async read(uri: string): Promise<void> {
    const path = localPath(uri);
    const { index } = this.objects;
    if (path === undefined) return;

    this.paths.add(path);
    const isRendered = this.charts.applied.has(path);
    if (!isRendered && isTemplate(path)) this.unrendered.add(uri);
    if (!isRendered && !index.summaryOf(path)?.objects.length) return;

    const { kustomize } = this.objects.knownAt({ index, path });
    const near = await kustomize?.overlaysNear([...this.paths], index);
    this.overlays = near === index.overlays ? undefined : near;
    this.store.readObjects(uri, async (reader) => {
      if (!this.paths.has(path)) return;

      const subject = { paths: [...this.paths] };
      await readCluster(reader, this.filesFor(reader.stored), subject);

      // Only now do we know which other files replace stored objects.
      const view = await readCluster(reader, this.filesFor(reader.stored), subject);

      // Any edit may make a selector miss, and an edit must not cause a read.
      const selections = view.entriesOf(subject).flatMap(({ object }) => object.selections);
      const ofPods = selections.filter(({ target }) => target === 'pods');
      await reader.readFewPods(ofPods.flatMap(namespacesOf));
    });
  }

  /** Call it after a render. Only a template's first causes a read: later ones follow edits. */
  rendered(): void {
    for (const uri of this.unrendered) {
      if (this.charts.applied.has(localPath(uri) ?? '') && this.unrendered.delete(uri)) {
        void this.read(uri);
      }
    }
  }

  close(uri: string): void {
    this.unrendered.delete(uri);
    this.paths.delete(localPath(uri) ?? '');
  }

  /** The same view until a file or what was read changes. Undefined if there is nothing to compare. */
  viewOf(path: string): ClusterView | undefined {
    const stored = this.store.connection?.objectsRead?.stored;
    if (stored === undefined) this.latest = undefined;
    if (stored === undefined || !this.paths.has(path) || !this.objects.isComplete) return undefined;

    const version = [this.objects.index.version, stored.version, ...this.paths].join();
    const rendered = this.charts.applied;
    if (
      this.latest?.version !== version ||
      this.latest.view.stored !== stored ||
      this.latest.rendered !== rendered
    ) {
      this.latest = { version, rendered, view: new ClusterView(stored, this.filesFor(stored)) };
    }

    return this.latest.view;
  }

  private filesFor(stored: StoredObjects): AppliedFiles {
    const { index } = this.objects;
    const { namespace, overlays = index.overlays } = this;
    return appliedFiles(index, {
      namespace,
      overlays,
      rendered: this.charts.applied,
      only: this.relatedFiles(index, stored),
    });
  }

  /**
   * A view is made after each edit, so it leaves out most files of a large workspace. It needs those
   * that may replace a stored object or repeat an open one, and those whose objects act on others.
   */
  private relatedFiles(index: ObjectIndex, stored: StoredObjects): Set<string> {
    const open = [...this.paths].flatMap((path) => index.summaryOf(path)?.objects ?? []);
    const groups = new Set([index.get('operator', 'all'), index.get('namespaces', 'all')]);
    for (const kind of SERVER_KINDS.keys()) groups.add(index.get('kind', kind));
    for (const { role, name = '' } of [...open, ...stored.objects]) {
      groups.add(index.get(role, 'named', nameStem(name)));
    }

    const paths = new Set(this.paths);
    for (const group of groups) for (const { path } of group) paths.add(path);
    return paths;
  }
}
