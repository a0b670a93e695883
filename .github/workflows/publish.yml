# Tests and builds a release from its tag, and publishes the files to npm, to the repository's container registry
# and as a GitHub release. Only the test and build jobs run the code of dependencies, and they cannot publish.
name: publish
on:
  push:
    tags: ["v*"]

permissions: {}

defaults:
  run:
    # Naming the shell enables pipefail.
    shell: bash

jobs:
  test:
    uses: ./.github/workflows/test.yml
    permissions:
      contents: read

  build:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
    outputs:
      version: ${{ steps.names.outputs.version }}
      image: ${{ steps.names.outputs.image }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          persist-credentials: false
      - name: Check the tag
        id: names
        run: |
          version=$(node --print 'require("./package.json").version')
          if [[ $GITHUB_REF_NAME != "v$version" ]]; then
            echo "::error::tag $GITHUB_REF_NAME does not match version $version in package.json; tag with npm run release"
            exit 1
          fi
          echo "version=$version" >>"$GITHUB_OUTPUT"
          # Registries accept only names in lower case.
          echo "image=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_OUTPUT"
      # npm accepts a provenance statement only if the package names the repository that built it.
      - name: Add the repository to the npm packages
        run: |
          npm pkg set --workspaces --include-workspace-root \
            repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      # Debian 12 is the oldest supported system. It does not package Helm, so the container uses the runner's.
      - name: Build on Debian 12
        env:
          IMAGE: ${{ steps.names.outputs.image }}
        run: |
          docker run --rm --volume="$PWD:/build" --workdir=/build \
            --volume="$(command -v helm):/usr/local/bin/helm:ro" \
            --env=IMAGE --env=SOURCE_DATE_EPOCH="$(git log -1 --format=%ct)" \
            docker.io/library/node:24-bookworm \
            bash -ec 'npm run setup -- --release; npm run package:release -- "$IMAGE"'
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: release
          path: dist/release
          if-no-files-found: error
          compression-level: 0

  attest:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      attestations: write
      id-token: write
    steps:
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          name: release
          path: release
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3.0.0
        with:
          subject-path: release/*

  registry:
    needs: [build, attest]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      attestations: write
      id-token: write
      packages: write
    env:
      IMAGE: ${{ needs.build.outputs.image }}
      VERSION: ${{ needs.build.outputs.version }}
    steps:
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          name: release
      # The Containerfile runs apt-get, so the image for ARM needs emulation.
      - run: sudo apt-get update && sudo apt-get install --yes buildah qemu-user-static
      - name: Build the image
        run: |
          for arch in x64 arm64; do
            directory=ovn-ic-tools-$VERSION-linux-$arch
            tar -xzf "$directory.tar.gz"
            buildah build --platform="linux/${arch/x64/amd64}" --manifest=release \
              --label="org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
              --label="org.opencontainers.image.version=$VERSION" \
              --file="$directory/share/doc/ovn-ic-tools/contrib/Containerfile" "$directory"
          done
      # The image has no `latest` tag, so a pre-release is installed only on request.
      - name: Push the image and the chart
        id: push
        env:
          TOKEN: ${{ github.token }}
        run: |
          # buildah and the attestation action read Docker's credentials.
          docker login ghcr.io --username="$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username="$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          buildah manifest push --all --digestfile=digest release "docker://$IMAGE:$VERSION"
          helm push "ovn-ic-tools-chart-$VERSION.tgz" "oci://$IMAGE/charts"
          echo "digest=$(<digest)" >>"$GITHUB_OUTPUT"
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a # v3.0.0
        with:
          subject-name: ${{ env.IMAGE }}
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true

  # npm trusts this workflow and environment ("trusted publishing"), so it needs no token and adds provenance.
  # A version cannot be published twice, so this job waits for the registry job.
  npm:
    needs: [build, registry]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    environment: npm
    permissions:
      id-token: write
    strategy:
      # Each package has its own job, so that a failed one can be rerun.
      fail-fast: false
      matrix:
        package: [ovsdb-client-ts, ovn-ic-tools]
    steps:
      # Trusted publishing needs npm 11.5 or later, which Node.js 24 includes.
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version: 24
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          name: release
      - run: npm publish "./$FILE" --tag="$TAG"
        env:
          FILE: ${{ matrix.package }}-${{ needs.build.outputs.version }}.tgz
          TAG: ${{ contains(needs.build.outputs.version, '-') && 'next' || 'latest' }}

  github-release:
    needs: [build, registry]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with:
          name: release
          path: release
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          IMAGE: ${{ needs.build.outputs.image }}
          VERSION: ${{ needs.build.outputs.version }}
          IS_PRERELEASE: ${{ contains(needs.build.outputs.version, '-') }}
        run: |
          tar -xzOf "release/ovn-ic-tools-$VERSION.tgz" package/CHANGELOG.md |
            awk -v heading="$VERSION:" '/^## / { selected = $2 == heading; next } selected' >notes.md
          cat >>notes.md <<END

          Image: \`$IMAGE:$VERSION\`

          Chart: \`oci://$IMAGE/charts/ovn-ic-tools --version $VERSION\`
          END
          gh release create "$GITHUB_REF_NAME" release/* --repo="$GITHUB_REPOSITORY" --verify-tag \
            --title="ovn-ic-tools $VERSION" --notes-file=notes.md --prerelease="$IS_PRERELEASE"
