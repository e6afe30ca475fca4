# What each release writes. `$r` becomes r21, r29 and so on. Three members are not sent:
#   releases    the minor versions that write the object; by default, all
#   apiVersion  may be a list: the release uses the first that it serves
#   storeAt     an etcd key. The server's protobuf answer replaces its value, for a version that only
#               releases before 1.21 stored.
# A release drops the fields that it does not know.
apiVersion: v1
kind: Namespace
metadata:
  {
    name: $r,
    labels: { resource.k8s.io/admin-access: 'true', resource.kubernetes.io/admin-access: 'true' },
  }
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: $r }
spec: { selector: { app: web }, ports: [{ name: http, port: 80 }] }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: web-1, namespace: $r, labels: { kubernetes.io/service-name: web } }
addressType: IPv4
ports:
  [
    { name: http, port: 80, protocol: TCP, appProtocol: http },
    { name: dns, port: 53, protocol: UDP },
    { name: any },
  ]
endpoints:
  - addresses: [198.51.100.7]
    conditions: { ready: true, serving: true, terminating: false }
    hostname: web-0
    nodeName: rack-1
    zone: north
    hints: { forZones: [{ name: north }], forNodes: [{ name: rack-1 }] }
    targetRef: { kind: Pod, namespace: $r, name: web-0, uid: u-1 }
  - { addresses: [198.51.100.8], zone: south, conditions: { ready: false } }
  - { addresses: [198.51.100.9], nodeName: rack-2 }
  - { addresses: [198.51.100.10, 198.51.100.11] }
---
releases: [21]
apiVersion: discovery.k8s.io/v1beta1
kind: EndpointSlice
metadata: { name: topology, namespace: $r }
addressType: IPv6
endpoints:
  - addresses: ['2001:db8::1']
    nodeName: rack-1
    topology:
      {
        kubernetes.io/hostname: rack-1,
        topology.kubernetes.io/zone: north,
        topology.kubernetes.io/region: coast,
      }
  - { addresses: ['2001:db8::2'], nodeName: rack-1, topology: { kubernetes.io/hostname: other } }
  - { addresses: ['2001:db8::3'], topology: { kubernetes.io/hostname: rack-3 } }
  - { addresses: ['2001:db8::4'], topology: { topology.kubernetes.io/zone: south } }
  - { addresses: ['2001:db8::5'], topology: { topology.kubernetes.io/zone: '' } }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: empty, namespace: $r }
addressType: FQDN
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: full, namespace: $r }
spec:
  schedule: 0 3 * * *
  timeZone: Etc/UTC
  startingDeadlineSeconds: 60
  concurrencyPolicy: Forbid
  suspend: true
  successfulJobsHistoryLimit: 0
  failedJobsHistoryLimit: 4
  jobTemplate:
    metadata: { labels: { app: report }, annotations: { note: nightly } }
    spec:
      parallelism: 2
      completions: 4
      completionMode: Indexed
      backoffLimit: 0
      activeDeadlineSeconds: 600
      ttlSecondsAfterFinished: 30
      template:
        metadata: { labels: { app: report } }
        spec:
          restartPolicy: Never
          serviceAccountName: report
          volumes: [{ name: settings, configMap: { name: report } }]
          containers:
            - name: report
              image: registry.example/report:2
              env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
              resources: { limits: { cpu: 500m, memory: 1Gi } }
status:
  active: [{ apiVersion: batch/v1, kind: Job, namespace: $r, name: full-1, uid: u-2 }]
  lastScheduleTime: '2021-07-01T03:00:00Z'
  lastSuccessfulTime: '2021-06-30T03:01:00Z'
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: bare, namespace: $r }
spec:
  schedule: '@daily'
  jobTemplate:
    {
      spec:
        { template: { spec: { restartPolicy: Never, containers: [{ name: a, image: 'a:1' }] } } },
    }
---
apiVersion: batch/v1
kind: Job
metadata: { name: once, namespace: $r }
spec: { template: { spec: { restartPolicy: Never, containers: [{ name: a, image: 'a:1' }] } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: $r }
spec:
  selector: { matchLabels: { app: web } }
  template:
    { metadata: { labels: { app: web } }, spec: { containers: [{ name: a, image: 'a:1' }] } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: full, namespace: $r }
spec:
  maxUnavailable: 25%
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    { matchLabels: { app: web }, matchExpressions: [{ key: tier, operator: In, values: [a, b] }] }
status:
  observedGeneration: 1
  disruptedPods: { web-0: '2021-07-01T03:00:00Z' }
  disruptionsAllowed: 1
  currentHealthy: 4
  desiredHealthy: 3
  expectedPods: 4
  conditions:
    - {
        type: DisruptionAllowed,
        status: 'True',
        reason: SufficientPods,
        message: '',
        observedGeneration: 1,
        lastTransitionTime: '2021-07-01T03:00:00Z',
      }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: all-pods, namespace: $r }
spec: { minAvailable: 1, selector: {} }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: no-selector, namespace: $r }
spec: { minAvailable: 0 }
---
releases: [21]
apiVersion: policy/v1beta1
kind: PodDisruptionBudget
metadata: { name: no-pods, namespace: $r }
spec: { minAvailable: 1, selector: {} }
---
apiVersion: [autoscaling/v2, autoscaling/v2beta2]
kind: HorizontalPodAutoscaler
metadata: { name: full, namespace: $r, annotations: { note: kept } }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }
  minReplicas: 2
  maxReplicas: 9
  metrics:
    - {
        type: Resource,
        resource: { name: cpu, target: { type: Utilization, averageUtilization: 60 } },
      }
    - {
        type: Resource,
        resource: { name: memory, target: { type: AverageValue, averageValue: 512Mi } },
      }
    - {
        type: ContainerResource,
        containerResource:
          { name: cpu, container: app, target: { type: Utilization, averageUtilization: 70 } },
      }
    - {
        type: ContainerResource,
        containerResource:
          { name: memory, container: app, target: { type: AverageValue, averageValue: 1Gi } },
      }
    - type: Pods
      pods:
        {
          metric: &packets { name: packets, selector: { matchLabels: { way: in } } },
          target: { type: AverageValue, averageValue: 1k },
        }
    - type: Object
      object:
        {
          describedObject: &route { apiVersion: networking.k8s.io/v1, kind: Ingress, name: web },
          metric: &hits { name: hits, selector: { matchLabels: { verb: GET } } },
          target: { type: Value, value: 10k },
        }
    - type: Object
      object:
        {
          describedObject: *route,
          metric: { name: bytes },
          target: { type: AverageValue, averageValue: 1500m },
        }
    - type: External
      external:
        {
          metric:
            &queue {
              name: queue,
              selector: { matchExpressions: [{ key: lane, operator: Exists }] },
            },
          target: { type: Value, value: '30' },
        }
    - type: External
      external: { metric: { name: lag }, target: { type: AverageValue, averageValue: '5' } }
  behavior:
    scaleUp:
      {
        stabilizationWindowSeconds: 0,
        selectPolicy: Min,
        tolerance: 50m,
        policies:
          [
            { type: Pods, value: 4, periodSeconds: 60 },
            { type: Percent, value: 50, periodSeconds: 30 },
          ],
      }
    scaleDown:
      {
        stabilizationWindowSeconds: 120,
        selectPolicy: Disabled,
        policies: [{ type: Pods, value: 1, periodSeconds: 90 }],
      }
status:
  observedGeneration: 1
  lastScaleTime: '2021-07-01T03:00:00Z'
  currentReplicas: 3
  desiredReplicas: 4
  currentMetrics:
    - {
        type: Resource,
        resource: { name: cpu, current: { averageUtilization: 75, averageValue: 150m } },
      }
    - { type: Resource, resource: { name: memory, current: { averageValue: 300Mi } } }
    - {
        type: ContainerResource,
        containerResource:
          { name: cpu, container: app, current: { averageUtilization: 40, averageValue: 80m } },
      }
    - {
        type: ContainerResource,
        containerResource: { name: memory, container: app, current: { averageValue: 200Mi } },
      }
    - { type: Pods, pods: { metric: *packets, current: { averageValue: '900' } } }
    - { type: Object, object: { describedObject: *route, metric: *hits, current: { value: 2k } } }
    - {
        type: Object,
        object:
          { describedObject: *route, metric: { name: bytes }, current: { averageValue: 700m } },
      }
    - { type: External, external: { metric: *queue, current: { value: '12' } } }
    - { type: External, external: { metric: { name: lag }, current: { averageValue: '2' } } }
  conditions:
    - {
        type: AbleToScale,
        status: 'True',
        reason: SucceededRescale,
        message: scaled to 4,
        lastTransitionTime: '2021-07-01T03:00:00Z',
      }
    - { type: ScalingLimited, status: 'False' }
---
apiVersion: [autoscaling/v2, autoscaling/v2beta2]
kind: HorizontalPodAutoscaler
metadata: { name: memory, namespace: $r }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }
  maxReplicas: 5
  metrics:
    [
      {
        type: Resource,
        resource: { name: memory, target: { type: Utilization, averageUtilization: 70 } },
      },
    ]
  behavior: { scaleDown: { stabilizationWindowSeconds: 60 } }
status: { desiredReplicas: 1, currentMetrics: [{ type: '' }] }
---
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: { name: cpu, namespace: $r }
spec:
  {
    scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web },
    maxReplicas: 3,
    targetCPUUtilizationPercentage: 50,
  }
status: { currentReplicas: 1, desiredReplicas: 1, currentCPUUtilizationPercentage: 20 }
---
apiVersion: autoscaling/v1
kind: HorizontalPodAutoscaler
metadata: { name: bare, namespace: $r }
spec: { scaleTargetRef: { apiVersion: apps/v1, kind: Deployment, name: web }, maxReplicas: 3 }
---
apiVersion: [flowcontrol.apiserver.k8s.io/v1, flowcontrol.apiserver.k8s.io/v1beta1]
kind: FlowSchema
metadata: { name: $r-full }
spec:
  priorityLevelConfiguration: { name: $r-queue }
  matchingPrecedence: 700
  distinguisherMethod: { type: ByNamespace }
  rules:
    - subjects:
        - { kind: User, user: { name: ann } }
        - { kind: Group, group: { name: editors } }
        - { kind: ServiceAccount, serviceAccount: { namespace: $r, name: report } }
      resourceRules:
        [
          {
            verbs: [list],
            apiGroups: [''],
            resources: [pods],
            namespaces: [$r],
            clusterScope: true,
          },
        ]
      nonResourceRules: [{ verbs: [get], nonResourceURLs: [/healthz] }]
---
apiVersion: [flowcontrol.apiserver.k8s.io/v1, flowcontrol.apiserver.k8s.io/v1beta1]
kind: PriorityLevelConfiguration
metadata: { name: $r-queue }
spec:
  type: Limited
  limited:
    assuredConcurrencyShares: 7
    nominalConcurrencyShares: 7
    lendablePercent: 20
    borrowingLimitPercent: 150
    limitResponse: { type: Queue, queuing: { queues: 16, handSize: 4, queueLengthLimit: 20 } }
status:
  conditions:
    [
      {
        type: Checked,
        status: 'True',
        reason: ByHand,
        message: fine,
        lastTransitionTime: '2021-07-01T03:00:00Z',
      },
    ]
---
apiVersion: [flowcontrol.apiserver.k8s.io/v1, flowcontrol.apiserver.k8s.io/v1beta1]
kind: PriorityLevelConfiguration
metadata: { name: $r-bare }
spec: { type: Limited, limited: { limitResponse: { type: Reject } } }
---
# v1beta3 needs an annotation to tell zero from the default.
releases: [29, 33, 34]
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: PriorityLevelConfiguration
metadata: { name: $r-zero }
spec: { type: Limited, limited: { nominalConcurrencyShares: 0, limitResponse: { type: Reject } } }
---
releases: [33, 34]
apiVersion: networking.k8s.io/v1
kind: IPAddress
metadata: { name: '2001:db8::$minor' }
spec: { parentRef: { group: gateway.example.com, resource: gateways, namespace: $r, name: edge } }
---
releases: [33, 34]
apiVersion: networking.k8s.io/v1
kind: ServiceCIDR
metadata: { name: $r }
spec: { cidrs: [10.$minor.0.0/24, '2001:db8:$minor::/112'] }
status:
  conditions:
    [
      {
        type: Ready,
        status: 'True',
        reason: Ready,
        message: in use,
        lastTransitionTime: '2025-07-01T03:00:00Z',
      },
    ]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: web, namespace: $r }
spec: { defaultBackend: { service: { name: web, port: { number: 80 } } } }
---
releases: [21]
storeAt: /registry/ingress/$r/beta
apiVersion: networking.k8s.io/v1beta1
kind: Ingress
metadata: { name: beta, namespace: $r }
spec:
  ingressClassName: edge
  backend: { serviceName: web, servicePort: 80 }
  tls: [{ hosts: [web.example.com], secretName: web }]
  rules:
    - host: web.example.com
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { serviceName: web, servicePort: http } }
          - {
              path: /files,
              backend: { resource: { apiGroup: files.example.com, kind: Bucket, name: files } },
            }
    - { host: bare.example.com }
status: { loadBalancer: { ingress: [{ ip: 198.51.100.1 }, { hostname: edge.example.com }] } }
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: { name: $r }
spec:
  { controller: example.com/edge, parameters: { apiGroup: example.com, kind: Edge, name: main } }
---
apiVersion: [storage.k8s.io/v1, storage.k8s.io/v1beta1]
kind: CSIStorageCapacity
metadata: { name: fast, namespace: $r }
storageClassName: fast
nodeTopology: { matchLabels: { zone: north } }
capacity: 10Ti
maximumVolumeSize: 512Gi
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: { name: $r.example.com }
spec: { attachRequired: false, storageCapacity: true }
---
releases: [29, 33, 34]
apiVersion: [storage.k8s.io/v1, storage.k8s.io/v1beta1, storage.k8s.io/v1alpha1]
kind: VolumeAttributesClass
metadata: { name: $r }
driverName: disk.example.com
parameters: { iops: '9000' }
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: { name: $r }
handler: sandbox
overhead: { podFixed: { cpu: 250m, memory: 120Mi } }
scheduling:
  nodeSelector: { sandbox: 'true' }
  tolerations:
    [{ key: sandbox, operator: Equal, value: only, effect: NoExecute, tolerationSeconds: 30 }]
---
releases: [29, 33, 34]
apiVersion: [admissionregistration.k8s.io/v1, admissionregistration.k8s.io/v1beta1]
kind: ValidatingAdmissionPolicy
metadata: { name: $r }
spec:
  failurePolicy: Ignore
  paramKind: { apiVersion: v1, kind: ConfigMap }
  matchConstraints:
    matchPolicy: Exact
    namespaceSelector: { matchLabels: { checked: 'true' } }
    objectSelector: { matchExpressions: [{ key: skip, operator: DoesNotExist }] }
    resourceRules:
      [
        {
          apiGroups: [apps],
          apiVersions: [v1],
          operations: [CREATE],
          resources: [daemonsets],
          scope: Namespaced,
        },
      ]
    excludeResourceRules:
      [
        {
          apiGroups: [apps],
          apiVersions: [v1],
          operations: ['*'],
          resources: [daemonsets],
          resourceNames: [agent],
        },
      ]
  matchConditions: [{ name: named, expression: "object.metadata.name != ''" }]
  variables: [{ name: name, expression: object.metadata.name }]
  validations:
    [
      {
        expression: "variables.name != 'x'",
        message: not x,
        messageExpression: "'not x'",
        reason: Forbidden,
      },
    ]
  auditAnnotations: [{ key: seen, valueExpression: "'yes'" }]
status:
  observedGeneration: 1
  typeChecking:
    { expressionWarnings: [{ fieldRef: 'spec.validations[0].expression', warning: unsure }] }
  conditions:
    [
      {
        type: Checked,
        status: 'True',
        reason: ByHand,
        message: fine,
        lastTransitionTime: '2024-07-01T03:00:00Z',
      },
    ]
---
releases: [29, 33, 34]
apiVersion: [admissionregistration.k8s.io/v1, admissionregistration.k8s.io/v1beta1]
kind: ValidatingAdmissionPolicyBinding
metadata: { name: $r }
spec:
  policyName: $r
  validationActions: [Warn, Audit]
  paramRef:
    { namespace: $r, selector: { matchLabels: { policy: names } }, parameterNotFoundAction: Allow }
  matchResources: { namespaceSelector: { matchLabels: { checked: 'true' } } }
---
releases: [33, 34]
apiVersion: [admissionregistration.k8s.io/v1beta1, admissionregistration.k8s.io/v1alpha1]
kind: MutatingAdmissionPolicy
metadata: { name: $r }
spec:
  failurePolicy: Ignore
  reinvocationPolicy: IfNeeded
  paramKind: { apiVersion: v1, kind: ConfigMap }
  matchConstraints:
    resourceRules:
      [{ apiGroups: [apps], apiVersions: [v1], operations: [CREATE], resources: [daemonsets] }]
  matchConditions: [{ name: named, expression: "object.metadata.name != ''" }]
  variables: [{ name: name, expression: object.metadata.name }]
  mutations:
    - { patchType: ApplyConfiguration, applyConfiguration: { expression: 'Object{}' } }
    - {
        patchType: JSONPatch,
        jsonPatch: { expression: "[JSONPatch{op: 'remove', path: '/metadata/labels'}]" },
      }
---
releases: [33, 34]
apiVersion: [admissionregistration.k8s.io/v1beta1, admissionregistration.k8s.io/v1alpha1]
kind: MutatingAdmissionPolicyBinding
metadata: { name: $r }
spec:
  policyName: $r
  paramRef: { namespace: $r, name: names, parameterNotFoundAction: Allow }
  matchResources: { namespaceSelector: { matchLabels: { checked: 'true' } } }
---
releases: [33, 34]
apiVersion: resource.k8s.io/v1beta2
kind: DeviceClass
metadata: { name: $r }
spec:
  selectors: [{ cel: { expression: 'device.driver == "ink.example.com"' } }]
  config: [{ opaque: { driver: ink.example.com, parameters: { colour: blue, level: 0.5 } } }]
---
releases: [33, 34]
apiVersion: resource.k8s.io/v1beta2
kind: ResourceClaim
metadata: { name: ink, namespace: $r }
spec:
  devices:
    requests:
      - name: blue
        exactly:
          deviceClassName: ink
          count: 2
          adminAccess: true
          selectors: &selectors [{ cel: { expression: 'device.driver != ""' } }]
          tolerations:
            &tolerations [
              { key: dry, operator: Equal, value: soon, effect: NoExecute, tolerationSeconds: 30 },
            ]
      - { name: all, exactly: { deviceClassName: ink, allocationMode: All } }
      - name: any
        firstAvailable:
          - {
              name: a,
              deviceClassName: ink,
              count: 2,
              selectors: *selectors,
              tolerations: *tolerations,
            }
          - { name: b, deviceClassName: toner, allocationMode: All }
    constraints: [{ requests: [blue], matchAttribute: ink.example.com/colour }]
    config:
      [{ requests: [blue], opaque: &opaque { driver: ink.example.com, parameters: { level: 2 } } }]
status:
  allocation:
    nodeSelector:
      {
        nodeSelectorTerms:
          [{ matchFields: [{ key: metadata.name, operator: In, values: [rack-1] }] }],
      }
    devices:
      results:
        [
          {
            request: blue,
            driver: ink.example.com,
            pool: rack-1,
            device: tank-0,
            adminAccess: true,
            tolerations: *tolerations,
          },
        ]
      config: [{ source: FromClaim, requests: [blue], opaque: *opaque }]
  reservedFor: [{ resource: pods, name: web-0, uid: u-1 }]
  devices:
    - driver: ink.example.com
      pool: rack-1
      device: tank-0
      data: { full: true }
      networkData:
        { interfaceName: ink0, ips: [198.51.100.20/24], hardwareAddress: '02:00:00:00:00:01' }
      conditions:
        [
          {
            type: Ready,
            status: 'True',
            reason: Filled,
            message: '',
            lastTransitionTime: '2025-07-01T03:00:00Z',
          },
        ]
---
releases: [33, 34]
apiVersion: resource.k8s.io/v1beta2
kind: ResourceClaimTemplate
metadata: { name: ink, namespace: $r }
spec:
  metadata: { labels: { app: web } }
  spec:
    devices:
      requests:
        - { name: blue, exactly: { deviceClassName: ink } }
        - { name: any, firstAvailable: [{ name: a, deviceClassName: ink }] }
---
releases: [33, 34]
apiVersion: resource.k8s.io/v1beta2
kind: ResourceSlice
metadata: { name: $r-node }
spec:
  driver: ink.example.com
  nodeName: rack-1
  pool: { name: rack-1, generation: 2, resourceSliceCount: 1 }
  devices:
    - name: tank-0
      attributes:
        {
          colour: { string: blue },
          litres: { int: 4 },
          full: { bool: false },
          firmware: { version: 2.0.1 },
        }
      capacity: { volume: { value: 4k } }
      taints: [{ key: dry, value: soon, effect: NoSchedule, timeAdded: '2025-07-01T03:00:00Z' }]
    - { name: tank-1 }
---
releases: [33, 34]
apiVersion: resource.k8s.io/v1beta2
kind: ResourceSlice
metadata: { name: $r-shared }
spec:
  driver: ink.example.com
  perDeviceNodeSelection: true
  pool: { name: shared, generation: 1, resourceSliceCount: 1 }
  sharedCounters: [{ name: barrel, counters: { litres: { value: '40' } } }]
  devices:
    - {
        name: tap-0,
        nodeName: rack-1,
        consumesCounters: [{ counterSet: barrel, counters: { litres: { value: '10' } } }],
      }
    - { name: tap-1, allNodes: true }
    - {
        name: tap-2,
        nodeSelector:
          { nodeSelectorTerms: [{ matchExpressions: [{ key: ink, operator: Exists }] }] },
      }
---
releases: [33, 34]
apiVersion: resource.k8s.io/v1beta2
kind: ResourceSlice
metadata: { name: $r-everywhere }
spec:
  {
    driver: ink.example.com,
    allNodes: true,
    pool: { name: all, generation: 0, resourceSliceCount: 1 },
  }
---
releases: [33, 34]
apiVersion: coordination.k8s.io/v1beta1
kind: LeaseCandidate
# The server deletes a candidate that nobody renews; the finalizer keeps it listed.
metadata: { name: web-1, namespace: $r, finalizers: [example.com/keep] }
spec:
  {
    leaseName: leader,
    strategy: OldestEmulationVersion,
    binaryVersion: 1.33.0,
    emulationVersion: 1.32.0,
    renewTime: '2099-01-01T08:00:00.000000Z',
  }
---
releases: [29, 33, 34]
apiVersion: [certificates.k8s.io/v1beta1, certificates.k8s.io/v1alpha1]
kind: ClusterTrustBundle
metadata: { name: 'press.example.com:signer:$r' }
spec:
  signerName: press.example.com/signer
  trustBundle: |
    -----BEGIN CERTIFICATE-----
    MIIBTzCCAQGgAwIBAgIUXmBDZxcnPItG3FNpxmfWGeXpHIMwBQYDK2VwMBwxGjAY
    BgNVBAMMEXByZXNzLmV4YW1wbGUuY29tMCAXDTI2MTIyNDAyMDA0OVoYDzIxMjYx
    MTMwMDIwMDQ5WjAcMRowGAYDVQQDDBFwcmVzcy5leGFtcGxlLmNvbTAqMAUGAytl
    cAMhADT5f2QHnvoU19cU/SF+7YPzMU0BM5mQrL91eor+Lqc8o1MwUTAdBgNVHQ4E
    FgQUxfle4XPxcHlanxzkTIK3nyIWoBkwHwYDVR0jBBgwFoAUxfle4XPxcHlanxzk
    TIK3nyIWoBkwDwYDVR0TAQH/BAUwAwEB/zAFBgMrZXADQQB84+gw4NeFNYr/zcz+
    pRFhRKAV+vzbUdMHvyCcjEPvgmd9MyyCl/x6G8s7qV6UQirgkq8d2/xJ4BvNBZKq
    MwIA
    -----END CERTIFICATE-----
---
apiVersion: home.example.com/v1beta1
kind: Kettle
metadata: { name: a, namespace: $r }
spec: { watts: $minor, colour: red }
---
apiVersion: home.example.com/v1beta1
kind: Lamp
metadata: { name: a, namespace: $r }
spec: { watts: $minor }
---
apiVersion: home.example.com/v1beta1
kind: Oven
metadata: { name: a, namespace: $r }
spec: { watts: $minor }
