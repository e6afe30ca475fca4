# The keys of the Secrets in `secrets.db`.
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
  - resources: [secrets]
    providers:
      - aescbc:
          keys: [{ name: sample, secret: YSBzYW1wbGUga2V5LCBub3QgYSBzZWNyZXQgb25lISE= }]
      - aesgcm:
          keys: [{ name: sample, secret: YSBzYW1wbGUga2V5LCBub3QgYSBzZWNyZXQgb25lISE= }]
      - secretbox:
          keys: [{ name: sample, secret: YSBzYW1wbGUga2V5LCBub3QgYSBzZWNyZXQgb25lISE= }]
