/** The files that an example may name, and where they come from. A `.gz` file is unpacked. */
export const SAMPLES: Readonly<Record<string, string>> = {
  'after.txt': 'test/cli/scrapes/1.37.txt',
  'backup.db': 'test/compat/samples/history.db.gz',
  'before.txt': 'test/cli/scrapes/1.37-older.txt',
  // The writes to the namespace depot and its volumes in test/drill/recover.test.ts, up to the deletion.
  'depot.db': 'generate/docs/examples/depot.db.gz',
  'encryption.yaml': 'test/compat/samples/encryption.yaml',
  'secrets.db': 'test/compat/samples/snapshot.db.gz',
  // One namespace's writes on a real control plane, up to the deletion of three objects.
  'shop.db': 'generate/docs/examples/shop.db.gz',
};
