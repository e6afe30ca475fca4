# `npm run generate` writes the code for etcd's messages.
version: v2
inputs:
  - directory: ../server/engine/etcd/rpc/proto
plugins:
  - local: [node, node_modules/@bufbuild/protoc-gen-es/bin/protoc-gen-es]
    out: .
    opt: target=ts
