# Publishes the @konsul/* packages when a tag such as v1.2.3 is pushed. See docs/releasing.md.
name: release
on:
  push: { tags: ["v*"] }
permissions: { contents: read }
concurrency: release
jobs:
  check:
    uses: ./.github/workflows/ci.yml
    with: { nodes: "[24]" }
  publish:
    needs: check
    runs-on: ubuntu-latest
    timeout-minutes: 30
    # The registry trusts this file's identity token, which also signs the provenance.
    permissions: { contents: read, id-token: write }
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        # Trusted publishing needs npm 11.5.1, which the first releases of Node 24 lack.
        with: { node-version: 24, check-latest: true }
      - name: The tag names the version
        run: |
          version=$(node -p 'require("./package.json").version')
          [ "$GITHUB_REF_NAME" = "v$version" ] || { echo "The tag must be v$version."; exit 1; }
      - run: npm ci --ignore-scripts
      - run: npm run build
      - run: node tools/release/publish.mjs --registry "$(npm config get registry)" --provenance
