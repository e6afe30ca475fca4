apiVersion: apps/v1
kind: Deployment
metadata: { name: mill, namespace: farm }
spec:
  selector: { matchLabels: { app: mill, part: wheel } }
  template:
    metadata: { labels: { app: mill, part: wheel } }
    spec: { containers: [{ name: mill, ports: [{ name: http, containerPort: 80 }] }] }
---
apiVersion: batch/v1
kind: Job
metadata: { name: mill-setup, namespace: farm }
spec:
  template:
    metadata: { labels: { app: mill } }
    spec: { containers: [{ name: setup }] }
---
apiVersion: v1
kind: Service
metadata: { name: mill, namespace: farm, labels: { app: mill } }
spec:
  selector: { app: mill }
  ports: [{ name: http, port: 80 }]
---
apiVersion: v1
kind: Service
metadata: { name: mill-headless, namespace: farm, labels: { app: mill } }
spec:
  clusterIP: None
  selector: { app: mill }
  ports: [{ name: http, port: 80 }]
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: mill, namespace: farm }
spec:
  selector: { matchLabels: { app: mill } }
  endpoints: [{ port: http }]
---
apiVersion: v1
kind: Service
metadata: { name: operator, namespace: tools }
spec:
  selector: { control-plane: controller-manager }
  ports: [{ port: 8443 }]
