#!/usr/bin/env bash
# `npm run package:bin` and `npm run package:deb`: build the standalone executable, and package it in dist/packages.
# Installs the Node.js packages and Bun in the checkout if they are missing. Needs no root.
#
#   scripts/package/build.sh bin|deb
set -euo pipefail
cd "$(dirname "$0")/../.."

format=${1:?expected bin or deb}

fail() {
  echo "package:$format: $*" >&2
  exit 1
}

# require_package PACKAGE PROGRAM: exits unless PROGRAM, which the system package PACKAGE provides, is in PATH.
require_package() {
  type -P "$2" >/dev/null || fail "$2 not found: install the system package $1"
}

# Check the requirements before any download.
if [[ $format == deb ]]; then
  [[ -z ${ARCH-} || $ARCH == "$(node -p process.arch)" ]] ||
    fail "cannot build for another architecture; unset ARCH, or use package:bin"
  require_package debhelper dh
else
  require_package tar tar
  require_package gzip gzip
fi
# layout.mjs reads the commit time.
[[ ! -e .git || -n ${SOURCE_DATE_EPOCH-} ]] || require_package git git

scripts/setup.sh --native
node scripts/build/native.mjs
node "scripts/package/$format.mjs"
