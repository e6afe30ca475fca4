/** The JSON schema of `*.etcdlist.yaml`, from the fields that the parser reads. */
import { MATCH_CHOICES } from '../../server/selectors/language/query/choices';
import { QUERY_FIELDS } from '../../server/selectors/language/query/forms/yamlQuery';

const TYPES = { text: 'string', whole: 'integer', truth: 'boolean' } as const;

/** What the schema adds to a field's type and description. */
const DETAILS: Readonly<Record<string, object>> = {
  name: { pattern: '^[A-Za-z_][A-Za-z0-9_-]{0,99}$' },
  resource: { minLength: 1 },
  prefix: { pattern: '^/', examples: ['/registry/pods/default/'] },
  labelSelector: { examples: ['app=nginx,tier in (web,api)'] },
  fieldSelector: { examples: ['spec.nodeName=node-1'] },
  resourceVersion: { pattern: '^[0-9]*$' },
  resourceVersionMatch: { enum: MATCH_CHOICES.map(({ text }) => text) },
};

export const querySchema = () => ({
  $schema: 'http://json-schema.org/draft-07/schema#',
  title: 'etcd LIST query',
  description: "One LIST, with the members of Kubernetes' ListOptions.",
  type: 'object',
  additionalProperties: false,
  oneOf: [{ required: ['resource'] }, { required: ['prefix'] }],
  properties: Object.fromEntries(
    QUERY_FIELDS.map(({ name, type, about }) => [
      name,
      { type: TYPES[type], ...DETAILS[name], description: about },
    ]),
  ),
});
