// The licence notices of the packages that the build bundles.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Licences that ask no more of us than to pass their text on. */
const ALLOWED = new Set([
  '0BSD',
  'Apache-2.0',
  'BlueOak-1.0.0',
  'BSD-2-Clause',
  'BSD-3-Clause',
  'ISC',
  'MIT',
]);

const read = (...path) =>
  readFileSync(join(...path), 'utf8')
    .replaceAll('\r\n', '\n')
    .trim();

/** The `//` comment that a source file starts with. */
const header = (...path) =>
  /^(?:\/\/.*\n)+/
    .exec(read(...path))[0]
    .replace(/^\/\/ ?/gm, '')
    .trim();

const inToolkit = () => [
  'Copyright (c) Microsoft Corporation. The licence text is among the notices of @vscode/webview-ui-toolkit.',
];

/** Where the packages without a licence file keep their notices. */
const ELSEWHERE = {
  '@bufbuild/protobuf': (folder) => [
    header(folder, 'dist/esm/index.js'),
    header(folder, 'dist/esm/wire/varint.js'),
  ],
  '@microsoft/fast-element': inToolkit,
  '@microsoft/fast-foundation': inToolkit,
  '@microsoft/fast-web-utilities': inToolkit,
};

/** The folders of the packages that have code in these outputs of esbuild's metafile. */
function bundledFolders(outputs) {
  const files = Object.values(outputs).flatMap(({ inputs }) => Object.keys(inputs));
  const folders = files.flatMap((file) => /.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []);
  return [...new Set(folders)];
}

function readPackage(folder) {
  const { name, version, license } = JSON.parse(read(folder, 'package.json'));
  const ids = String(license)
    .split(/ AND | OR |[()]/)
    .filter(Boolean);
  if (ids.length === 0 || !ids.every((id) => ALLOWED.has(id))) {
    throw new Error(
      `${name} has the unknown licence ${JSON.stringify(license)}. If we may pass it on, allow it in generate/notices.mjs.`,
    );
  }
  const files = readdirSync(folder).filter((file) => /licen[cs]e|copying|notice/i.test(file));
  const hasLicence = files.some((file) => /licen[cs]e|copying/i.test(file));
  if (!hasLicence && !Object.hasOwn(ELSEWHERE, name)) {
    throw new Error(
      `${name} has no licence file. Say where its notice is in generate/notices.mjs.`,
    );
  }
  const texts = files.toSorted().map((file) => read(folder, file));
  if (!hasLicence) texts.unshift(...ELSEWHERE[name](folder));
  return { title: `${name} ${version}, ${license}`, texts };
}

/** Throws for a package whose licence is unknown or has no text. Paths start at `root`. */
export function thirdPartyNotices(outputs, root) {
  const packages = bundledFolders(outputs).map((folder) => readPackage(join(root, folder)));
  const byTitle = new Map(packages.map(({ title, texts }) => [title, texts]));
  const titles = [...byTitle.keys()].toSorted();
  const rule = '='.repeat(80);
  const parts = [
    'The extension and the command line of etcd LIST Explorer contain code of these packages:',
    titles.map((title) => `- ${title}`).join('\n'),
    ...titles.flatMap((title) => [`${rule}\n${title}\n${rule}`, ...byTitle.get(title)]),
  ];
  return `${parts.join('\n\n')}\n`;
}
