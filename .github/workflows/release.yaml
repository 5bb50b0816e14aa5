# Publishes a tag: the files of 'make dist' as a GitHub release, and the image in the repository's container registry.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/ci.yaml
  publish:
    needs: ci
    runs-on: ubuntu-latest
    timeout-minutes: 90
    permissions:
      contents: write
      packages: write
    env:
      VERSION: ${{ github.ref_name }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-go@v5
        with:
          go-version: "1.26" # go.mod would select the release without security patches
          check-latest: true
          cache: false
      - run: echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}" >> "$GITHUB_ENV"
      - run: make dist
      - name: Run the demo from the archive
        working-directory: ${{ runner.temp }}
        run: |
          tar -xzf "$GITHUB_WORKSPACE/dist/wheelwright_${VERSION}_linux_amd64.tar.gz"
          env -i "wheelwright_${VERSION}_linux_amd64/bin/wheel" demo
      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
          PRERELEASE: ${{ contains(github.ref_name, '-') }}
        run: |
          skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<< "$GH_TOKEN"
          skopeo copy --all "oci-archive:dist/wheelwright_${VERSION}_image.tar" "docker://$IMAGE:$VERSION"
          gh release create "$VERSION" dist/* --verify-tag --generate-notes --prerelease="$PRERELEASE"
