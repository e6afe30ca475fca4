/** The JSON schema of `.etcd-list.yaml`, for completion. */
import { LEVEL_NAMES } from '../../server/selectors/language/diagnostics';
import { DIAGNOSTICS } from '../../server/selectors/language/rules';
import { sentence } from './markdown';

// An empty key counts as a missing one.
const keys = <T extends object>(description: string, properties: T) => ({
  description,
  type: ['object', 'null'],
  additionalProperties: false,
  properties,
});

const texts = (description: string) => ({
  description,
  type: ['array', 'string', 'null'],
  items: { type: 'string' },
});

const severities = Object.entries(DIAGNOSTICS).map(([code, { severity, about }]) => [
  code,
  { enum: [...LEVEL_NAMES, 'off'], default: severity, description: sentence(about) },
]);

const chart = keys('How Helm renders this chart, if Helm is turned on.', {
  values: texts("Values files, as paths from this file's folder. Later ones win."),
  release: { type: 'string', description: 'The name of the release.' },
  namespace: { type: 'string', description: 'The namespace of the release.' },
});

export const projectSchema = () => ({
  $schema: 'http://json-schema.org/draft-07/schema#',
  title: 'etcd LIST project file',
  ...keys('Sets up the selector checks for this folder, in the editor and in etcd-list lint.', {
    severity: keys('Severity by code, or off.', Object.fromEntries(severities) as object),
    exclude: texts('Globs of files and folders that get no findings.'),
    failOn: {
      enum: LEVEL_NAMES,
      default: 'error',
      description: 'Lowest severity that makes etcd-list lint exit with 1.',
    },
    charts: {
      description: "Helm charts, by the path of their folder from this file's folder.",
      type: ['object', 'null'],
      additionalProperties: chart,
    },
  }),
});
