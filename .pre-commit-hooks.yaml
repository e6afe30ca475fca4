- id: etcd-list-lint
  name: Check Kubernetes selectors
  description: Finds selectors that the API server refuses, or that select nothing.
  language: node
  # A changed Service alone looks clean, so the hook checks the whole repository.
  entry: etcd-list lint .
  pass_filenames: false
  files: (?i)(\.(ya?ml|json|tpl|etcdlist)|(^|/)Kustomization)$
