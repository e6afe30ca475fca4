severity:
  selects-no-pod: error
  label-value: warning
  empty-selector: off
exclude:
  - generated/
  - '**/*.draft.{yaml,yml}'
failOn: warning
charts:
  chart:
    values: [ci/prod.yaml]
    release: till
    namespace: shop
