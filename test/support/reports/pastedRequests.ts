const path = '/api/v1/namespaces/web/pods?limit=500';

/** One list, in the forms that users paste. */
export const pastedRequests = [
  'kubectl get pods -n web --token=s3cret',
  'sudo k3s kubectl get pods -n web | grep Running',
  'oc get pods -n web',
  'list pods -n web --limit=500',
  path,
  `https://rancher.test/k8s/clusters/c-abc12${path}`,
  `curl -k -H "Authorization: Bearer s3cret" \\\n  'https://cluster.test${path}'`,
  `I0101 10:00:00.000000 1 round_trippers.go:553] GET https://cluster.test${path} 200 OK in 9 milliseconds`,
  `I0101 10:00:00.000000 1 httplog.go:134] "HTTP" verb="LIST" URI="${path}" latency="2s"`,
  JSON.stringify({ kind: 'Event', requestURI: path, verb: 'list' }, null, 2),
  JSON.stringify({
    msg: 'apply request took too long',
    request: 'key:"/registry/pods/web/" range_end:"/registry/pods/web0" limit:500 ',
  }),
];
