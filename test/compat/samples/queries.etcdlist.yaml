# Every member that a YAML query may have.
name: first
resource: pods
labelSelector: app=nginx
limit: 2
---
name: second
resource: pods
labelSelector: app=nginx
limit: 2
continue: '{{first.continue}}'
follow: true
---
name: secrets
resource: secrets
namespace: billing-prod
fieldSelector: metadata.name!=none
limit: 1
resourceVersion: '1'
resourceVersionMatch: NotOlderThan
---
name: keys
prefix: /registry/configmaps/
contains: e
limit: 1
---
name: watched
resource: nodes
watch: true
allowWatchBookmarks: true
sendInitialEvents: true
resourceVersion: '1'
resourceVersionMatch: NotOlderThan
timeoutSeconds: 30
