#!/usr/bin/env bash
# `npm run test:core`: type-checks, builds and tests the core and the drop-in programs in a temporary copy of the
# repository that lacks the upper layers and their tests (see test/layers.ts).
#
#   scripts/test/core.sh [PATH...] [VITEST-OPTION...]
#
# Runs the fast tier, unless OVSDB_TEST_TIER is `remainder` or `all`. A path selects its tests whatever their tier.
set -euo pipefail
cd "$(dirname "$0")/../.."
repository=$PWD
if [[ ${OVSDB_TEST_TIER:-fast} == fast ]]; then scripts/setup.sh; else scripts/setup.sh --all; fi

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
# Some tests run the programs as another user.
chmod 755 "$copy"
git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$copy"
mkdir -p .cache
cd "$copy"

rm -r src/{deployment,analysis,operations,ping,web} src/commands/icctl
find test -type d -regextype posix-extended \
  -regex '.*/(deployment|analysis|operations|ping|web|icctl|package|docs)' -prune -exec rm -r {} +
# The benchmarks and these generators cover all subcommands.
rm -r bench scripts/{completion,docs,man}
# Each registry entry has four lines: the name, the description, the import and a closing brace.
sed -z -i -E 's|[^\n]*\{\n[^\n]*\n[^\n]*"\.\./icctl/[^\n]*\n *\},\n||g' src/commands/ovn-ic/subcommands.ts

# Share the OVN releases and the dependencies. The workspace package must resolve to the copy, or its classes
# would be loaded twice.
ln -s "$repository/.cache" .cache
mkdir node_modules
ln -s "$repository"/node_modules/{.bin,*} node_modules
ln -sfn ../packages/ovsdb-client-ts node_modules/ovsdb-client-ts

export PATH="$copy/node_modules/.bin:$PATH:/usr/sbin:/sbin"
export OVSDB_TEST_TIER=${OVSDB_TEST_TIER:-fast}
for word; do
  [[ $word == -* ]] || OVSDB_TEST_TIER=all
done

echo "== types"
GOGC=400 tsc -p . --noEmit --checkers 1
echo "== build"
node scripts/build.mjs
echo "== tests"
vitest run "$@"
