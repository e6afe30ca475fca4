/**
 * Finds the open documents that show the past: an old version of a file, or a file that is gone.
 * `lint` does not see them, so they get no diagnostics, and their objects count for no other file.
 */
import { existsSync } from 'node:fs';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { decodeText } from '#common/files/decodedText';
import { localPath, withParents } from '#common/files/localPath';
import { readAtOnce } from '#common/files/manifestFiles';
import { WORKSPACE_LIMITS } from '../workspace/workspaceFiles';

/**
 * The URI schemes of old versions, in VS Code and in common extensions for version control. We check
 * any other, since editors use many for remote files, and silence would pass for a clean file.
 */
const OLD_VERSION =
  /^(?:git|gitlens|git-graph|review|pr|hg|svn|vscode-local-history|showModifications|conflictResolution):/;

interface OpenFile {
  readonly document: TextDocument;
  readonly path: string;
  /** The file's last text on the disk. Undefined if the document has never been saved. */
  savedText?: string;
  isOnDisk: boolean;
  isPast: boolean;
}

export class PastDocuments {
  private readonly files = new Map<string, OpenFile>();

  /** `onChanged` is called when the answer of `has` changes for an open document. */
  constructor(private readonly onChanged: (document: TextDocument) => void) {}

  has(uri: string): boolean {
    return this.files.get(uri)?.isPast ?? OLD_VERSION.test(uri);
  }

  /** Call it when a document is opened or changed. */
  changed(document: TextDocument): void {
    const path = localPath(document.uri);
    if (path === undefined) return;

    const known = this.files.get(document.uri);
    if (known?.document === document) {
      this.judge(known);
      return;
    }

    const file: OpenFile = { document, path, isOnDisk: false, isPast: false };
    this.files.set(document.uri, file);
    readDisk(file);
  }

  closed(uri: string): void {
    this.files.delete(uri);
  }

  /** Looks at the disk again for the documents at or below these paths, or for all. */
  pathsChanged(paths?: readonly string[]): void {
    const changed = paths && new Set(paths);
    for (const file of this.files.values()) {
      if (changed && !withParents(file.path).some((each) => changed.has(each))) continue;

      readDisk(file);
      this.judge(file);
    }
  }

  /** An editor does not say whether a document has unsaved edits, so we compare the texts. */
  private judge(file: OpenFile): void {
    const { document, isOnDisk, savedText } = file;
    const isPast = !isOnDisk && withOneEnding(document.getText()) === savedText;
    if (isPast === file.isPast) return;

    file.isPast = isPast;
    this.onChanged(document);
  }
}

function readDisk(file: OpenFile): void {
  file.isOnDisk = existsSync(file.path);
  if (!file.isOnDisk) return;

  const bytes = readAtOnce(file.path, WORKSPACE_LIMITS.fileBytes);
  file.savedText = bytes === undefined ? '' : withOneEnding(decodeText(bytes));
}

/** An editor gives all lines the same ending. */
const withOneEnding = (text: string): string => text.replaceAll('\r\n', '\n');
