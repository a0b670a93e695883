#!/usr/bin/env bash
# `npm run bench -- [NAME]... [OPTION]...` runs bench/NAME.ts for each name (default: all), and passes the options to each.
# Example: `npm run bench -- sync --routes 100000 --against /usr/bin/ovn-ic`.
set -euo pipefail
cd "$(dirname "$0")/.."
export PATH="$PWD/node_modules/.bin:$PATH:/usr/sbin:/sbin"
# Adds 38 ms to each Node.js start, which would skew comparisons with OVN.
unset NODE_EXTRA_CA_CERTS

scripts/setup.sh --check --all
node scripts/build.mjs --programs >&2
names=() options=()
# Separate benchmark names from options and their values.
for word in "$@"; do
  if [[ -f bench/$word.ts ]]; then
    names+=("$word")
  elif [[ ${#names[@]} -eq 0 && $word != -* && ${#options[@]} -eq 0 ]]; then
    echo "bench: unknown benchmark \"$word\": bench/$word.ts not found" >&2
    exit 1
  else
    options+=("$word")
  fi
done
if [[ ${#names[@]} -eq 0 ]]; then
  names=(all)
fi
# The report names one commit, so it must not measure an executable from an earlier build.
if [[ " ${names[*]} " == *" all "* ]]; then
  scripts/setup.sh --check --native
  node scripts/build/native.mjs >&2
fi
for name in "${names[@]}"; do
  printf '== %s\n' "$name"
  node scripts/run-ts.mjs "bench/$name.ts" ${options[@]+"${options[@]}"}
done
