// The tests need a newer Node.js 22 than the product: on an older one, npm leaves out Vite's bundler.

/** Leaves the process with a sentence if the tests cannot start on this Node.js. */
export function checkNodeForTests() {
  const [major, minor] = process.versions.node.split('.').map(Number);
  const runsVite = (major === 20 && minor >= 19) || (major === 22 && minor >= 12) || major > 22;
  if (runsVite) return;
  console.error(
    `The tests need Node.js 20.19 or a later 20, or 22.12 or newer; this is ${process.version}.\n` +
      'After you change Node.js, delete the folder node_modules if there is one.',
  );
  process.exit(1);
}
