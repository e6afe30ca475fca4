/** Admission policies, and the servers that the API server calls: webhooks and aggregated APIs. */
import { CONNECTION_DETAILS, FAILS_CLOSED, FAILS_OPEN, WEBHOOK_DETAILS } from './details';
import { hasStatus, named, refusedBy } from './entryParts';
import type { Reason } from './model';

const ADMISSION = { of: 'webhookCalls', isNamed: true, kinds: ['write'] } as const;
const CONVERSION = {
  role: 'conversionCalls',
  of: 'conversionCalls',
  isNamed: true,
  isByResource: true,
} as const;
const AUTHORIZER = { role: 'authorizerCalls', of: 'authorizerCalls', isNamed: true } as const;
/** Counters, annotations and counted rows do not show whether the webhook answered. */
const FIND_ERROR = "Check the server of the webhook. The API server's log says why the call fails.";

export const WEBHOOK_REASONS: readonly Reason[] = [
  {
    id: 'admission-denied',
    fault: 'client',
    message:
      /admission webhook "([^"]+)" denied the request|olicy ['"]([^'" ]+)['"] (?:with binding \S+ )?denied request|violates PodSecurity/,
    counters: [
      {
        ...ADMISSION,
        role: 'webhookRejections',
        where: hasStatus('no_error'),
        codes: [400, 403, 422],
      },
      { ...refusedBy('ValidatingAdmissionPolicy', 'PodSecurity'), codes: [403, 422] },
    ],
    title: (name) => `${named('admission policy', name)} denies the request`,
    meaning:
      'The object breaks a rule of the cluster, or the policy fails to check it. The message says which.',
    advice: 'Do what the message asks for, and make the client wait between tries.',
  },
  {
    id: 'conversion-webhook',
    fault: 'webhook',
    message: /conversion webhook for [^ ,]+, Kind=(\w+?)(?:List)? (?:failed|returned)/,
    counters: [{ ...CONVERSION, where: hasStatus('false'), codes: [500] }],
    details: WEBHOOK_DETAILS,
    webhook: (name) => `the conversion webhook of ${name || 'a custom resource'}`,
    title: (name) => `the conversion webhook of ${name || 'a custom resource'} fails`,
    meaning:
      'Objects that are stored in another version cannot be read or written, and their watch cache cannot start.',
    advice: FIND_ERROR,
  },
  {
    id: 'conversion-webhook-slow',
    fault: 'webhook',
    step: /"Call conversion webhook" custom-resource-definition:([^,]+)/,
    counters: [{ ...CONVERSION, seconds: 'conversionSeconds' }],
    title: (name) => `requests wait for the conversion webhook of ${name || 'a custom resource'}`,
    meaning: 'The API server calls it for each object that is stored in another version.',
    advice: 'Check the server of the webhook that the CRD names, or ask for the storage version.',
  },
  {
    id: 'admission-webhook-fails',
    fault: 'webhook',
    message: /failed calling webhook "([^"]+)"/,
    annotation: /^failed-open\.\w+\.webhook\.admission\.k8s\.io\/\w+=(.+)/,
    counters: [
      {
        ...ADMISSION,
        role: 'webhookRejections',
        where: hasStatus('calling_webhook_error'),
        codes: [500],
      },
      { ...ADMISSION, role: 'webhookFailOpen' },
    ],
    details: WEBHOOK_DETAILS,
    webhook: (name) => named('admission webhook', name),
    meanings: [
      [/failing closed|Internal error occurred: failed calling/, FAILS_CLOSED],
      [/failing open|^failed-open/, FAILS_OPEN],
    ],
    quote: /failed calling webhook/i,
    title: (name) => `the API server cannot call ${named('admission webhook', name)}`,
    meaning: 'Each write that matches its rules fails, or passes unchecked after the wait.',
    advice: FIND_ERROR,
  },
  {
    id: 'admission-webhook-slow',
    fault: 'webhook',
    step: /"Call (?:mutating|validating) webhook" configuration:[^,]*,webhook:([^,]+)/,
    latencies: ['mutating-webhook', 'validating-webhook'],
    counters: [{ ...ADMISSION, role: 'webhookCalls', seconds: 'webhookSeconds' }],
    title: (name) => `writes wait for ${named('admission webhook', name)}`,
    meaning: 'The API server calls it for each write that matches its rules.',
    advice: 'Find out why the server of the webhook is slow.',
  },
  {
    id: 'authorization-webhook-fails',
    fault: 'webhook',
    // A call is canceled when the client hangs up. Kubelets and add-ons send their reviews to the API server.
    line: /(?:Failed to make webhook authorizer request|Internal Server Error: "[^"]*": Post ")(?!.*(?:context canceled|subjectaccessreviews))/,
    annotation: /^authorization\.k8s\.io\/reason=internal error$/,
    counters: [{ ...AUTHORIZER, where: hasStatus('error', 'timeout') }],
    details: WEBHOOK_DETAILS,
    webhook: (name) => named('authorization webhook', name),
    title: (name) => `the API server cannot call ${named('authorization webhook', name)}`,
    meaning: 'Requests that no other authorizer allows fail, whether they read or write.',
    advice: FIND_ERROR,
  },
  {
    id: 'authentication-webhook-fails',
    fault: 'webhook',
    line: /(?:Failed to make webhook authenticator request|Unable to authenticate the request" err="[^"]*Post ")(?!.*(?:context canceled|tokenreviews))/,
    details: WEBHOOK_DETAILS,
    webhook: () => 'the authentication webhook',
    title: () => 'the API server cannot call the authentication webhook',
    meaning: 'Clients whose tokens it checks get 401, even with a valid token.',
    advice: FIND_ERROR,
  },
  {
    id: 'authorization-webhook-slow',
    fault: 'webhook',
    mayBeLoad: true,
    latencies: ['authorization'],
    counters: [{ ...AUTHORIZER, seconds: 'authorizerSeconds' }],
    title: (name) =>
      `requests wait for ${name === '' ? 'authorization' : named('authorization webhook', name)}`,
    meaning: 'Reads wait for an authorization webhook too. The built-in authorizers need only CPU.',
    advice:
      "Check the server of the authorization webhook, if there is one, and the API server's CPU.",
  },
  {
    id: 'authentication-webhook-slow',
    fault: 'webhook',
    mayBeLoad: true,
    latencies: ['authentication'],
    counters: [{ role: 'tokenChecks', where: hasStatus('miss'), seconds: 'tokenSeconds' }],
    title: () => 'requests wait for authentication',
    meaning:
      'The API server asks a webhook or an identity provider about a token, and etcd about a ServiceAccount that it does not know.',
    advice: "Check the server that it asks, and the API server's CPU.",
  },
  {
    id: 'audit-webhook-fails',
    fault: 'webhook',
    line: /Error in audit plugin 'webhook' affecting /,
    counters: [{ role: 'auditErrors', where: ({ index }) => index === 'webhook' }],
    details: WEBHOOK_DETAILS,
    webhook: () => 'the audit webhook',
    title: () => 'the API server cannot call the audit webhook',
    meaning:
      'The events that it sends are lost. In a blocking mode, every request also waits for the retries.',
    advice: FIND_ERROR,
  },
  {
    id: 'aggregated-api',
    fault: 'aggregatedApi',
    status: { code: 503, path: /^\/apis\/([^/?.]+\.[^/?]+)\// },
    line: /(?<![\w.-])v\d\w{0,12}\.([\w.-]{1,253})"? failed with: (?:failing or missing response|.{0,400}?ResponseCode: 50[234])|stale GroupVersion discovery: ([\w.-]+)|list of server APIs: ([\w-]+\.[\w.-]+)\/\w+: the server is currently unable|resource list for ([\w.-]+)\/\w+: the server is currently unable|unable to handle the request \(get [\w-]+\.((?:\w+\.)?metrics\.k8s\.io)|round_trippers\.go.{0,200}?\/apis\/([\w-]+\.[\w.-]+)\/v\w+(?:\?\S*)? (?:status=")?503 /,
    counters: [{ role: 'aggregatorErrors', of: 'authentications', isNamed: true }],
    details: CONNECTION_DETAILS,
    title: (name) => `${named('aggregated API', name)} is unavailable`,
    meaning: 'Its requests fail, and so do discovery and the deletion of namespaces.',
    advice: 'Check its Pods and its Service; "kubectl get apiservices" names them.',
  },
  {
    id: 'no-openapi',
    fault: 'aggregatedApi',
    line: /failed to download v\d\w{0,12}\.([\w.-]{1,253}): (?:resource not found|.{0,60}?ResponseCode: 40[46])/,
    title: (name) => `${named('aggregated API', name)} serves no OpenAPI document`,
    meaning: 'It answers, so this is no outage. "kubectl explain" does not know its kinds.',
    advice: 'Ignore this, or ask its authors to serve /openapi/v2.',
  },
];
