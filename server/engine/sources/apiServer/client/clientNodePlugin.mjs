/** The modules that `KubeConfig` imports for features that we do not call, with their named exports. */
const UNUSED = {
  'js-yaml': [],
  'node-fetch': ['Headers'],
  './gen/index.js': ['createConfiguration', 'ServerConfiguration'],
  './azure_auth.js': ['AzureAuth'],
  './exec_auth.js': ['ExecAuth'],
  './gcp_auth.js': ['GoogleCloudPlatformAuth'],
  './oidc_auth.js': ['OpenIDConnectAuth'],
};

/** The stubs, as esbuild's metafile names them. */
export const stubbedModules = Object.keys(UNUSED).map((path) => `unused:${path}`);

/** `KubeConfig` creates every authenticator, and asks each whether it applies. */
const stub = (names) => `class Unused { isAuthProvider() { return false; } }
export { ${['default', ...names].map((name) => `Unused as ${name}`).join(', ')} };`;

/** Makes esbuild leave the unused parts of `@kubernetes/client-node` out. */
export const slimClientNode = {
  name: 'slimClientNode',
  setup({ onResolve, onLoad }) {
    const filter = /^js-yaml$|^node-fetch$|^\.\/(gen\/index|\w+_auth)\.js$/;
    onResolve({ filter }, ({ path, importer }) =>
      Object.hasOwn(UNUSED, path) && /client-node[\\/]dist[\\/]config\.js$/.test(importer)
        ? { path, namespace: 'unused' }
        : undefined,
    );
    onLoad({ filter: /./, namespace: 'unused' }, ({ path }) => ({ contents: stub(UNUSED[path]) }));
  },
};
