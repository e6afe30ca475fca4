// Finds the Kubernetes programs of the tests. Installs them from conda-forge, and builds the newest
// API server with Go.
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDir } from '../programs/etcd/binaries.mjs';
import { buildGo } from '../programs/oracle/build.mjs';
import { condaInstall } from '../support/runner/condaInstall.mjs';
import { makeFolder } from '../support/runner/makeFolder.mjs';

const goModule = join(import.meta.dirname, '../programs/kubernetes');
const moduleFile = (name) => readFileSync(join(goModule, name), 'utf8');

export const kubernetesRelease = '1.34.3';
/** The releases that come with their own controller manager and scheduler. */
export const controlPlaneReleases = ['1.31.4', '1.34.3'];
/** Only its API server is built. It runs with the controllers and kubectl of `kubernetesRelease`. */
export const newestRelease = /^require k8s\.io\/kubernetes v(\S+)/m.exec(moduleFile('go.mod'))[1];
export const drillReleases = [...controlPlaneReleases, newestRelease];
/** One etcd goes through these in turn. Of the older ones, only the API server is installed. */
export const upgradeReleases = ['1.21.2', '1.29.4', '1.33.4', kubernetesRelease];

/** 38 for `1.38.0-rc.0`. */
export const minorOf = (release) => Number(release.split('.')[1]);

const CONTROLLERS = ['kube-controller-manager', 'kube-scheduler'];

const serverAndClient = {
  title: `Kubernetes ${kubernetesRelease}`,
  folder: kubernetesRelease,
  release: kubernetesRelease,
  packages: ['kubernetes-server', 'kubernetes-client'],
  names: ['kube-apiserver', 'kubectl'],
  fill: installPackages,
};

const packagedControlPlane = (release) => ({
  title: `Kubernetes ${release} with controllers`,
  folder: `control-plane-${release}`,
  release,
  packages: ['kubernetes-server'],
  names: ['kube-apiserver', ...CONTROLLERS],
  fill: installPackages,
});

const packagedApiServer = (release) => ({
  title: `kube-apiserver ${release}`,
  folder: `api-server-${release}`,
  release,
  packages: ['kubernetes-server'],
  names: ['kube-apiserver'],
  fill: installPackages,
});

const apiServer = (release) =>
  release === kubernetesRelease ? serverAndClient : packagedApiServer(release);

function builtControlPlane() {
  const hash = createHash('sha256').update(moduleFile('go.sum')).digest('hex').slice(0, 12);
  return {
    title: `Kubernetes ${newestRelease}`,
    folder: `control-plane-${newestRelease}-${hash}`,
    release: newestRelease,
    names: ['kube-apiserver', ...CONTROLLERS],
    fill: buildApiServer,
  };
}

const controlPlane = (release) =>
  release === newestRelease ? builtControlPlane() : packagedControlPlane(release);

const pathOf = ({ folder }) => join(cacheDir(), 'kubernetes', folder);

function find(programs) {
  const dir = pathOf(programs);
  return programs.names.every((name) => existsSync(join(dir, name))) ? dir : undefined;
}

/** The folder with kube-apiserver and kubectl, or undefined when they are not installed. */
export const findKubernetes = () => find(serverAndClient);

/** The folder with the API server, the controller manager and the scheduler, or undefined. */
export const findControlPlane = (release) => find(controlPlane(release));

/** The folder with the API server of one of `upgradeReleases`, or undefined. */
export const findApiServer = (release) => find(apiServer(release));

function installPackages(dir, { release, packages, names }) {
  const env = join(dir, 'env');
  const specs = packages.map((name) => `${name}=${release}`);
  condaInstall(env, specs);
  for (const name of names) renameSync(join(env, 'bin', name), join(dir, name));
  rmSync(env, { recursive: true });
}

function buildApiServer(dir, { title, release }) {
  const controllers = packagedControlPlane(kubernetesRelease);
  if (!find(controllers)) throw new Error(`it needs ${controllers.title}`);
  for (const name of CONTROLLERS) {
    symlinkSync(join('..', controllers.folder, name), join(dir, name));
  }
  console.log(`${title}: building its API server with Go, about ten minutes the first time`);
  const main = 'k8s.io/kubernetes/cmd/kube-apiserver';
  // The server reports this version, and hides deprecated metrics by it.
  buildGo(goModule, join(dir, 'kube-apiserver'), 'readonly', main, {
    'k8s.io/component-base/version.gitVersion': `v${release}`,
    'k8s.io/component-base/version.gitMajor': '1',
    'k8s.io/component-base/version.gitMinor': String(minorOf(release)),
    'k8s.io/component-base/version.gitTreeState': 'clean',
  });
}

function install(programs) {
  makeFolder(pathOf(programs), (dir) => programs.fill(dir, programs));
  return pathOf(programs);
}

/** Installs what is needed and prints one line for each folder. Returns the titles of those that failed. */
function installAll(wanted) {
  const missing = [];
  for (const programs of wanted) {
    try {
      console.log(`${programs.title}: ${find(programs) ?? install(programs)}`);
    } catch (error) {
      console.log(`${programs.title}: missing, skipping its tests: ${error.message}`);
      missing.push(programs.title);
    }
  }
  return missing;
}

export const installKubernetes = (releases) =>
  installAll([serverAndClient, ...releases.map(controlPlane)]);

export const installApiServers = (releases) => installAll(releases.map(apiServer));
