/** What docs/limits.md says of the checks and of VS Code, from the code that keeps them. */
import { maxRuns, maxSize } from '../../client/panel/history';
import { maxRequests } from '../../server/protocol/messages/keptRequests';
import { MAX_ROWS } from '../../client/queries/resultText';
import { MEMORY_MIB } from '../../server/lsp/language/worker/workerThread';
import { TIMEOUT_MS } from '../../server/lsp/language/worker/documentWorker';
import { MAX_DIAGNOSTICS } from '../../server/lsp/language/documents/diagnosticsPublisher';
import { MAX_COMPARED_SELECTORS } from '../../server/lsp/language/documents/documentDiagnostics';
import { MAX_QUERIES_WITH_LENSES as MAX_QUERIES } from '../../server/lsp/language/queryFiles/queryLenses';
import { MAX_WITH_LENSES as MAX_SELECTORS } from '../../server/lsp/language/features/selectorFeatures';
import {
  MAX_DELAY_MS,
  MIN_DELAY_MS,
} from '../../server/lsp/language/documents/diagnosticsPublisher';
import { MAX_NAMESPACES } from '../../server/engine/sources/source';
import { MAX_CELL_LENGTH } from '../../server/protocol/rows/columns';
import { MAX_SHOWN_CHANGES } from '../../server/protocol/messages/historyParams';
import { MAX_CLIENT_LISTS } from '../../server/protocol/messages/serve';
import { MAX_KEPT_ROWS } from '../../server/protocol/queries/panelList';
import { MAX_CACHES } from '../../server/lsp/watchCaches/watchCaches';
import {
  MAX_FILE_LENGTH,
  MAX_REQUEST_LENGTH,
  MAX_YAML_LENGTH,
  MAX_BLOCKS,
  MAX_QUERY_DIAGNOSTICS,
} from '../../server/selectors/language/query/options';
import { MAX_REPAIRED_LENGTH } from '../../server/selectors/language/selectors/findRepairs';
import { MAX_REQUIREMENTS } from '../../server/selectors/language/selectors/checkSelector';
import { MAX_SCRIPT_DEPTH } from '../../server/selectors/language/shell/script';
import {
  COST_OF_ALIASED_VALUE,
  COST_OF_DOCUMENT,
  MANIFEST_LIMITS,
} from '../../server/selectors/language/manifest/limits';
import { CLUSTER_LIMITS } from '../../server/selectors/checks/cluster/clusterReader';
import {
  EXCLUDE_LIMITS,
  MAX_VALUES_MIB,
  OPEN_BRACKET_LIMITS,
} from '../../server/selectors/checks/project/projectFile';
import { MAX_PROJECT_BYTES } from '../../server/selectors/checks/project/yamlField';
import { MAX_BUILT_OBJECTS } from '../../server/selectors/language/kustomize/builds';
import { MAX_LEXEMES } from '../../server/selectors/language/yaml/parseYaml';
import { MAX_INDEX_SIZE } from '../../server/selectors/language/across/objectIndex';
import { MAX_LABELS_COMPARED } from '../../server/selectors/language/across/search';
import {
  MAX_SELECTOR_LENGTH,
  MAX_SCRIPT_LENGTH,
} from '../../server/selectors/language/manifest/checks/textSelectors';
import { MAX_MERGE_DEPTH, MAX_ALIASED_VALUES } from '../../server/selectors/language/yaml/yamlTree';
import { MAX_YAML_DEPTH } from '../../server/engine/kube/decode/yamlDepth';
import { MAX_CRDS } from '../../server/engine/lists/targets/definitions';
import { MAX_OVERLAYS } from '../../server/selectors/language/kustomize/overlays';
import { MAX_FOLDERS } from '../../server/selectors/language/kustomize/kustomizeContext';
import { WORKSPACE_LIMITS } from '../../server/lsp/language/workspace/workspaceFiles';
import { CHART_LIMITS } from '../../server/selectors/helm/model';
import { COPY_LIMITS } from '../../server/cli/lint/base/revisionCopy';
import { binarySize, count, table, type Row } from './markdown';

const OF_FILES: readonly Row[] = [
  [
    'YAML document',
    `${count(MANIFEST_LIMITS.document)} characters, ${count(MAX_LEXEMES)} tokens, about ${MAX_YAML_DEPTH} levels`,
  ],
  ['YAML file', `${count(MANIFEST_LIMITS.file)} characters (see below)`],
  ['aliases in a document', `${count(MAX_ALIASED_VALUES)} values, merges ${MAX_MERGE_DEPTH} deep`],
  ['selector text in YAML', `${count(MAX_SELECTOR_LENGTH)} characters`],
  ['requirements of a selector checked for conflicts', count(MAX_REQUIREMENTS)],
  [
    'shell script in YAML',
    `${count(MAX_SCRIPT_LENGTH)} characters, substitutions ${MAX_SCRIPT_DEPTH} deep`,
  ],
  [
    'index of a folder or workspace',
    `${count(MAX_INDEX_SIZE)} labels and selector values; an object counts as 3`,
  ],
  ['labels compared with the selectors of a file', count(MAX_LABELS_COMPARED)],
  [
    'folders searched for kustomizations',
    `the nearest ${count(MAX_FOLDERS)}; a finding stays if only a farther one repairs it, and with a cluster, \`lint\` warns`,
  ],
  [
    'diagnostics',
    `${count(MANIFEST_LIMITS.diagnosticsPerFile)} in a YAML file, ${count(MANIFEST_LIMITS.diagnosticsPerDocument)} of each severity in a document, ${count(MAX_QUERY_DIAGNOSTICS)} in a query file`,
  ],
  [
    'query file',
    `${binarySize(MAX_FILE_LENGTH)}, or ${binarySize(MAX_YAML_LENGTH)} as YAML; ${count(MAX_BLOCKS)} queries`,
  ],
  [
    'Helm chart',
    `${count(CHART_LIMITS.files)} files, ${binarySize(CHART_LIMITS.bytes)}; ${CHART_LIMITS.renders} sets of values, each with 4 more renders to confirm errors, ${CHART_LIMITS.retries} retries`,
  ],
  [
    'temporary copy for `lint --base`',
    `${count(COPY_LIMITS.files)} files, ${binarySize(COPY_LIMITS.bytes)}; more ends the run`,
  ],
  [
    'one run of Helm',
    `${CHART_LIMITS.ms / 1000} s, ${binarySize(CHART_LIMITS.outputBytes)} of output`,
  ],
  ['request in a query file', binarySize(MAX_REQUEST_LENGTH)],
  [
    'one Kustomize build',
    `${count(MAX_BUILT_OBJECTS)} objects with labels or selectors, ${MAX_OVERLAYS} kustomizations`,
  ],
  [
    'read from a cluster',
    `${count(CLUSTER_LIMITS.objects)} objects of a kind, ${count(CLUSTER_LIMITS.pods)} Pods in all, the first ${count(Number(MAX_CRDS))} custom kinds; -A asks above ${count(CLUSTER_LIMITS.withoutAsking)} objects`,
  ],
  [
    'ServiceMonitors, PodMonitors and policies of all namespaces, read if a label changes',
    `${count(CLUSTER_LIMITS.withoutAsking)} of a kind`,
  ],
  [
    'one list of a cluster',
    `${CLUSTER_LIMITS.restarts} restarts after 410 Gone, ${CLUSTER_LIMITS.emptyPages} empty pages`,
  ],
  ['`.etcd-list.yaml`', `${binarySize(MAX_PROJECT_BYTES)}, no aliases`],
  ['its `exclude`', `${count(EXCLUDE_LIMITS.patterns)} patterns, counting each alternative`],
  [
    'one pattern of `exclude`',
    `${EXCLUDE_LIMITS.alternatives} alternatives, ${EXCLUDE_LIMITS.braces} \`{\`; if a \`[\` is not closed, ${OPEN_BRACKET_LIMITS.brackets} \`[\` and ${OPEN_BRACKET_LIMITS.length} characters`,
  ],
  ['the `values` of one chart', `${MAX_VALUES_MIB} MiB in all`],
];

const OF_VS_CODE: readonly Row[] = [
  [
    'manifests read in a workspace',
    `${count(WORKSPACE_LIMITS.manifests)} of up to ${binarySize(WORKSPACE_LIMITS.fileBytes)}, with ${binarySize(WORKSPACE_LIMITS.manifestBytes)} in all`,
  ],
  [
    'YAML and JSON files searched for them',
    `${count(WORKSPACE_LIMITS.files)} in ${count(WORKSPACE_LIMITS.folders)} folders, with ${binarySize(WORKSPACE_LIMITS.bytes)} in all`,
  ],
  ['queries with actions above them', count(MAX_QUERIES)],
  ['selectors with counts above them', `${count(MAX_SELECTORS)} in a document`],
  ['selectors compared with stored labels', `${count(MAX_COMPARED_SELECTORS)} in a document`],
  ['selectors with hovers', `${count(MANIFEST_LIMITS.selectorsPerFile)} in a file`],
  ['quick fixes', `for selectors of up to ${count(MAX_REPAIRED_LENGTH)} characters`],
  ['diagnostics shown', `${count(MAX_DIAGNOSTICS)} in a document, the most severe ones`],
  [
    'one check of a document',
    `${TIMEOUT_MS / 1000} seconds, ${MEMORY_MIB / 1024} GiB of memory; it is then skipped until it changes`,
  ],
  ['namespaces suggested', `the first ${count(MAX_NAMESPACES)}`],
  ['rows in a document of **Run query to the side**', count(MAX_ROWS)],
  [
    'characters of a cell or value that the panel shows, filters and copies',
    count(MAX_CELL_LENGTH),
  ],
  ['changes in the view **etcd history**', count(MAX_SHOWN_CHANGES)],
  ['rows in the view **Client lists**', count(MAX_CLIENT_LISTS)],
  ['watch caches at a time', count(MAX_CACHES)],
  ['rows kept for **Back**', `${count(MAX_KEPT_ROWS)}; it reads other lists again`],
  ['runs in **History**', count(maxRuns)],
  [
    'requests kept of a run',
    `the first and last ${count(maxRequests / 2)}; export the receipt to keep all`,
  ],
  ['size of the history', `${binarySize(maxSize)}; older runs then keep only their totals`],
];

const HEAD = ['what', 'limit'];

export function editorLimits(): string {
  const pause = `A file is checked when you open it, and ${MIN_DELAY_MS} to ${MAX_DELAY_MS} ms after you stop typing.`;
  return `${table(HEAD, OF_VS_CODE)}\n\n${pause}`;
}

export function fileLimits(): string {
  const costs = `Only documents with labels, selectors or commands count toward the limit of a YAML file. Each counts as its length plus ${COST_OF_DOCUMENT} characters. Every value that an alias repeats counts as ${COST_OF_ALIASED_VALUE} more.`;
  return `${table(HEAD, OF_FILES)}\n\n${costs}`;
}
