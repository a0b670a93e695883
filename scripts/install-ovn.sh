#!/usr/bin/env bash
# Unpacks a Debian release's OVN and its dependencies into a directory, for `ovn-icctl sandbox --ovn-root
# DIR`. Requires apt but not root, installs nothing on the system, and takes about 10 seconds.
#
#   scripts/install-ovn.sh [--bootable] SUITE [DIR]
#
# SUITE is a release such as trixie, sid or experimental, or `host` for this machine's apt sources. DIR defaults to
# .cache/ovn-SUITE. --bootable creates a complete system for package tests (default: .cache/debian-SUITE), which
# requires root and debootstrap.
#
# Prints the version of ovn-ic in DIR. An existing DIR is reused; remove it to upgrade.
# apt/find-debian-mirror.sh selects the mirror; set DEBIAN_MIRROR to override it.
set -euo pipefail

kind=ovn
if [[ ${1-} == --bootable ]]; then
  kind=debian
  shift
fi
repository=$(cd "$(dirname "$0")/.." && pwd)
suite=${1:?which release of Debian, as sid or bookworm?}
dir=${2:-$repository/.cache/$kind-$suite}
packages=(openvswitch-common openvswitch-switch ovn-common ovn-central ovn-ic ovn-ic-db ovn-host)
needed=(
  usr/sbin/ovsdb-server usr/bin/ovsdb-tool usr/bin/ovn-nbctl usr/bin/ovn-sbctl usr/bin/ovn-ic-nbctl
  usr/bin/ovn-ic-sbctl usr/bin/ovn-northd usr/bin/ovn-ic usr/bin/ovn-trace usr/bin/ovn-controller
  usr/share/ovn/ovn-{nb,sb,ic-nb,ic-sb}.ovsschema
)
[[ $kind == ovn ]] || packages+=(systemd-sysv openssh-server cron) needed+=(usr/lib/systemd/systemd usr/sbin/{sshd,cron})

say() { printf 'install-ovn: %s\n' "$*" >&2; }

fail() {
  say "$@"
  exit 1
}

# Sets `missing` to the files absent from root directory $1. Debian may move a program between bin and sbin.
find_missing() {
  local path
  missing=()
  for path in "${needed[@]}"; do
    [[ -e $1/$path || -e $1/${path/usr\/sbin/usr/bin} || -e $1/${path/usr\/bin/usr/sbin} ]] || missing+=("$path")
  done
}

# Runs ovn-ic as the sandbox does: as an ordinary process, through its own loader.
print_version() {
  local loader version
  loader=$(echo "$dir"/usr/lib/*-linux-gnu*/ld-linux*.so.*)
  version=$("$loader" --library-path "${loader%/*}" "$dir/usr/bin/ovn-ic" --version) ||
    fail "$dir: cannot run ovn-ic"
  printf '%s\n' "${version%%$'\n'*}"
}

if [[ -e $dir ]]; then
  find_missing "$dir"
  ((${#missing[@]} == 0)) || fail "$dir exists, but lacks ${missing[*]}: remove it, or name another directory"
  print_version
  exit
fi

# Build in a sibling directory so that DIR is never incomplete.
mkdir -p "$(dirname "$dir")"
work=$(mktemp -d "$dir.XXXXXX")
root=$work/root
log=$work/log
trap 'rm -rf --one-file-system "$work"' EXIT

run() {
  say "$1"
  shift
  "$@" </dev/null >>"$log" 2>&1 && return
  tail -n 30 "$log" >&2
  fail "failed: $*"
}

make_bootable() {
  ((EUID == 0)) || fail "needs root: sudo $0 --bootable $suite $dir"
  type -P debootstrap >/dev/null || fail "needs debootstrap: apt-get install debootstrap"
  local mirror
  mirror=$("$repository/scripts/apt/find-debian-mirror.sh")
  # The maintainer scripts run in the new system, which lacks the caller's temporary directory.
  unset TMPDIR
  run "base system of Debian $suite" debootstrap --variant=minbase "$suite" "$root" "$mirror"
  # policy-rc.d prevents Debian from starting services.
  printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
  chmod 755 "$root/usr/sbin/policy-rc.d"
  run "packages: ${packages[*]}" chroot "$root" env DEBIAN_FRONTEND=noninteractive LC_ALL=C \
    apt-get -q -y install --no-install-recommends "${packages[@]}"
  chroot "$root" apt-get clean
  rm -rf "$root"/var/lib/apt/lists/*
}

if [[ $kind == ovn ]]; then
  say "unpacking OVN in $dir"
  "$repository/scripts/apt/unpack-packages.sh" "$suite" "$root" "${packages[@]}"
else
  make_bootable
fi
find_missing "$root"
((${#missing[@]} == 0)) || fail "the packages of $suite do not provide ${missing[*]}"
mv -T "$root" "$dir"
print_version
