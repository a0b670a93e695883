#!/usr/bin/env bash
# `npm run release -- VERSION`: sets the version of the npm packages and the chart, dates the changelog, commits and
# tags. It does not push. The tag's workflow builds the files with `npm run package:release` and publishes them.
set -euo pipefail
cd "$(dirname "$0")/../.."

# fail MESSAGE HINT
fail() {
  printf 'release: %s\nhint: %s\n' "$1" "$2" >&2
  exit 1
}

version=${1-}
[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9a-z.]+)?$ ]] ||
  fail "invalid version \"$version\": expected X.Y.Z or X.Y.Z-PRERELEASE" "npm run release -- 1.2.0-rc.1"
[[ -z $(git status --porcelain) ]] ||
  fail "cannot release: the working tree has uncommitted changes" "commit or stash the files that git status lists"
! git rev-parse --quiet --verify "refs/tags/v$version" >/dev/null ||
  fail "cannot release: tag v$version already exists" "choose a higher version"
grep -q '^## Unreleased' CHANGELOG.md ||
  fail 'cannot release: CHANGELOG.md has no "## Unreleased" section' "describe the changes under that heading"

scripts/setup.sh --check --npm
npm version "$version" --workspaces --include-workspace-root --no-workspaces-update \
  --no-git-tag-version --allow-same-version >/dev/null
npm pkg set "dependencies.ovsdb-client-ts=$version"
npm install --package-lock-only --ignore-scripts --no-audit --no-fund >/dev/null
sed -i "s/^## Unreleased.*/## $version: $(date -u +%F)/" CHANGELOG.md
sed -i -e "s/^version:.*/version: $version/" -e "s/^appVersion:.*/appVersion: \"$version\"/" \
  contrib/helm/ovn-ic-tools/Chart.yaml

git commit --quiet --all --message "release: $version"
git tag --annotate --message "ovn-ic-tools $version" "v$version"
echo "Committed and tagged v$version. To publish it, run: git push --follow-tags"
