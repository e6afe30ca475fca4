apiVersion: v1
kind: ConfigMap
metadata:
  name: till
  labels: { tier: -web- }
