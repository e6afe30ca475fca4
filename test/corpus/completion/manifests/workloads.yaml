# Many keys and values here are the start of another label, or of a word in their file.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: till
spec:
  selector:
    matchLabels:
      app: till
      tier: back
  template:
    metadata:
      labels:
        app: till
        tier: back
        version: v1.2.3
        site: eu.west
    spec:
      nodeSelector:
        kubernetes.io/os: linux
        kubernetes.io/arch: arm
        disk: ssd
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - key: role
                    operator: In
                    values:
                      - back
                  - key: zone
                    operator: NotIn
                    values: [east, west]
                  - key: kubernetes.io/hostname
                    operator: Exists
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: node
              labelSelector:
                matchExpressions:
                  - key: app
                    operator: In
                    values:
                      - till
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app: 'till'
      containers:
        - name: backend
          image: till
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: till-api
spec:
  selector:
    matchLabels:
      app: till-api
      app.kubernetes.io/component: gateway
  template:
    metadata:
      labels:
        app: till-api
        app.kubernetes.io/component: gateway
    spec:
      containers:
        - name: api
          image: till-api
