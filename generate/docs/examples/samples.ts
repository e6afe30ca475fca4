/** The files that an example may name, and where they come from. A `.gz` file is unpacked. */
export const SAMPLES: Readonly<Record<string, string>> = {
  'after.txt': 'test/cli/scrapes/1.37.txt',
  'backup.db': 'test/compat/samples/history.db.gz',
  'before.txt': 'test/cli/scrapes/1.37-older.txt',
  'encryption.yaml': 'test/compat/samples/encryption.yaml',
  'secrets.db': 'test/compat/samples/snapshot.db.gz',
  // One namespace's writes in test/drill/backupGuide.ts, up to the deletions.
  'shop.db': 'generate/docs/examples/shop.db.gz',
};
