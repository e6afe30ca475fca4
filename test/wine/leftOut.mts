/** The quick tests that fail because Wine is not Windows. A title includes those of its `describe` blocks. */
export const leftOut = [
  {
    file: 'test/unit/diagnosis/audit/log/files.test.ts',
    title: 'a folder > is read with its subfolders, rotated files first',
    reason: 'Wine 8 cannot make a junction, which Windows lets every user make.',
  },
  {
    file: 'test/unit/engine/sources/snapshot/snapshotFiles.test.ts',
    title: 'an unpacked copy > has no name that could be left behind',
    reason:
      'Wine 8 counts the link of a deleted file that is still open. Windows does not ([MS-FSA], FileStandardInformation).',
  },
];
