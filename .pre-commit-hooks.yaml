- id: etcd-list-lint
  name: Check Kubernetes selectors
  description: Finds selectors that the API server refuses, or that select nothing.
  language: node
  # A changed Service alone looks clean, so the hook checks the whole repository.
  entry: etcd-list lint --skip-git-ignored .
  pass_filenames: false
  # pre-commit counts no deleted file as changed.
  always_run: true
  # Shows the warnings of a run that passes.
  verbose: true
