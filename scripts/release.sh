#!/usr/bin/env bash
# `npm run release -- VERSION`: sets the version of both packages, dates the changelog, commits, tags and
# writes the artifacts to dist/release. Prints the commands to push and publish without running them.
set -euo pipefail
cd "$(dirname "$0")/.."

refuse() {
  echo "release: $*" >&2
  exit 1
}

version=${1-}
[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9a-z.]+)?$ ]] || refuse "'$version' is no version: say npm run release -- 0.1.0"
[[ -z $(git status --porcelain) ]] || refuse "the working tree is not clean: commit, or stash, what git status names"
! git rev-parse --quiet --verify "refs/tags/v$version" >/dev/null || refuse "there is a tag v$version already"
grep -q '^## Unreleased' CHANGELOG.md || refuse "CHANGELOG.md has no '## Unreleased': there is nothing to release"
for manifest in package.json packages/ovsdb-client-ts/package.json; do
  [[ $(npm pkg get repository.url --workspaces=false --prefix "$(dirname "$manifest")") != '{}' ]] ||
    echo "release: warning: $manifest has no repository field, which npm needs for provenance" >&2
done

scripts/setup.sh --check --npm
npm version "$version" --workspaces --include-workspace-root --no-workspaces-update \
  --no-git-tag-version --allow-same-version >/dev/null
npm pkg set "dependencies.ovsdb-client-ts=$version"
npm install --package-lock-only --ignore-scripts --no-audit --no-fund >/dev/null
sed -i "s/^## Unreleased.*/## $version: $(date -u +%F)/" CHANGELOG.md
sed -i "s|\(registry.example/ovn-ic\):.*|\1:$version|" contrib/kubernetes/*.yaml

rm -rf dist/release
mkdir -p dist/release
npm pack --workspaces --include-workspace-root --pack-destination dist/release >/dev/null
npm sbom --sbom-format=cyclonedx --package-lock-only >dist/release/sbom.cdx.json
(cd dist/release && sha256sum -- * >SHA256SUMS)

git commit --quiet --all --message "release: $version"
git tag --annotate --message "ovn-ic-tools $version" "v$version"
cat <<END
v$version is committed and tagged here; in dist/release:
$(ls dist/release)
Next: git push --follow-tags                       # a workflow publishes the packages; to publish manually:
      npm publish dist/release/ovsdb-client-ts-$version.tgz && npm publish dist/release/ovn-ic-tools-$version.tgz
      npm run package:bin && npm run package:deb    # builds standalone packages in dist/packages
END
