# These selectors ask for labels that the workloads have, nearly have, or lack.
apiVersion: v1
kind: Service
metadata:
  name: shinyfront
spec:
  selector:
    app: shiny
    tier: back
  ports:
    - port: 80
---
apiVersion: v1
kind: Service
metadata:
  name: older
spec:
  selector:
    app: ill
    version: v1.2
    site: eu.w
  ports:
    - port: 80
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: till
spec:
  podSelector:
    matchLabels:
      app: till
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube
          podSelector:
            matchLabels:
              app.kubernetes.io/component: gate
              shard: '1'
        - podSelector:
            matchExpressions:
              - key: component
                operator: DoesNotExist
