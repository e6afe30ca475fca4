# A tag such as v0.6.0 is a release: after `.ci/run --all` and the corpus, it gets the extension and the command line.
name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: .ci/release "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: build/release
          if-no-files-found: error

  check:
    needs: build
    uses: ./.github/workflows/ci.yml

  corpus:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false
      - run: |
          jq -r '.[] | "\(.repository) \(.tag)"' test/corpus/projects.json | while read -r repository tag; do
            git -C "$RUNNER_TEMP" clone --depth 1 --branch "$tag" "https://github.com/$repository"
          done
      - run: CORPUS="$RUNNER_TEMP" npm run check -- corpus

  # Only this job may write, and it runs none of the project's packages.
  publish:
    needs: [check, corpus]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: gh release create "$GITHUB_REF_NAME" ./*.vsix ./*.tgz --verify-tag --title "$GITHUB_REF_NAME" --notes-file notes.md
