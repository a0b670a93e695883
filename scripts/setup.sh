#!/usr/bin/env bash
# Installs missing dependencies, and prints nothing if there are none. Debian packages need root.
#
#   scripts/setup.sh             Node.js packages and the Debian packages for the tests
#   scripts/setup.sh --npm       only Node.js packages: enough to build, lint and check types
#   scripts/setup.sh --demo      Node.js packages and the OVN packages for the demo
#   scripts/setup.sh --native    Node.js packages and Bun, to build the executable (for ARCH=arm64 or x64, if set)
#   scripts/setup.sh --tools     Node.js packages and the tools for `npm run docs` and `scripts/check-runtimes.sh`
#   scripts/setup.sh --guest     Node.js packages and QEMU, for the kernel test in `npm run test:long`
#   scripts/setup.sh --release   Node.js packages, Bun for both architectures, debhelper and Helm
#   scripts/setup.sh --package   everything needed to build and test the packages, the image and the chart
#
# With --check as the first argument, it installs nothing and fails with a hint if a dependency is missing.
#
# The tests and the demo start their own servers in temporary directories, so no services are started.
set -euo pipefail
cd "$(dirname "$0")/.."

# Bun 1.5.0 makes the executable much larger (171 MiB instead of 121 MiB).
bun_version=1.4.4
kubernetes_version=1.34

# Each entry is a Debian package and a program or schema file that it provides.
demo_needs=(
  openvswitch-common:ovsdb-server
  openvswitch-common:ovsdb-client
  openvswitch-common:ovsdb-tool
  openvswitch-common:ovs-appctl
  ovn-common:ovn-nbctl
  ovn-common:ovn-sbctl
  ovn-common:ovn-trace
  ovn-common:ovn-ic-nbctl
  ovn-common:ovn-ic-sbctl
  ovn-central:ovn-northd
  ovn-central:ovn-nb.ovsschema
  ovn-central:ovn-sb.ovsschema
  ovn-ic-db:ovn-ic-nb.ovsschema
  ovn-ic-db:ovn-ic-sb.ovsschema
)
test_needs=(
  "${demo_needs[@]}"
  openvswitch-switch:ovs-vsctl
  ovn-ic:ovn-ic
  ovn-host:ovn-controller
  iproute2:ip
  iputils-ping:ping
  nftables:nft
  openssl:openssl
  openssh-client:ssh
  socat:socat
  bsdutils:script
  ansible-core:ansible-playbook
  zsh:zsh
  fish:fish
  chromium-headless-shell:chromium-headless-shell
  mandoc:mandoc
  prometheus:prometheus
  prometheus:promtool
  systemd:systemd-analyze
)
package_needs=("${test_needs[@]}" debhelper:dh lintian:lintian debootstrap:debootstrap systemd-container:systemd-nspawn)
package_needs+=(shellcheck:shellcheck)
schema_dirs=(${OVN_PKGDATADIR:+"$OVN_PKGDATADIR"} /usr/share/ovn /usr/local/share/ovn)

say() { printf 'setup: %s\n' "$*" >&2; }

# Called before each installation. With --check, reports the missing dependency and exits.
fail_if_checking() {
  $check || return 0
  say "not installed: $*"
  printf 'hint: run "npm run setup%s"\n' "${mode:+ -- $mode}" >&2
  exit 1
}

present() {
  local thing=$1 dir
  if [[ $thing != *.ovsschema ]]; then
    PATH="$PATH:/usr/sbin:/sbin:/usr/local/sbin" type -P "$thing" >/dev/null
    return
  fi
  for dir in "${schema_dirs[@]}"; do
    [[ -e $dir/$thing ]] && return
  done
  return 1
}

# Sets missing_packages and missing_things.
find_missing() {
  local need package
  missing_packages=() missing_things=()
  for need in "${needs[@]}"; do
    present "${need#*:}" && continue
    package=${need%%:*}
    missing_things+=("${need#*:}")
    [[ " ${missing_packages[*]} " == *" $package "* ]] || missing_packages+=("$package")
  done
}

# policy-rc.d prevents Debian from starting services. An existing file is left unchanged.
forbid_service_start() {
  policy=/usr/sbin/policy-rc.d
  [[ -e $policy || -L $policy ]] && return
  trap 'rm -f "$policy"' EXIT
  printf '#!/bin/sh\nexit 101\n' >"$policy"
  chmod 755 "$policy"
}

apt_install() {
  DEBIAN_FRONTEND=noninteractive apt-get -q -y -o DPkg::Lock::Timeout=300 \
    install --no-install-recommends "$@" </dev/null
}

install_debian_packages() {
  needs=("$@")
  find_missing
  [[ ${#missing_packages[@]} -eq 0 ]] && return
  fail_if_checking "${missing_things[*]}"
  local command="apt-get install --no-install-recommends ${missing_packages[*]}"
  if ! type -P apt-get >/dev/null; then
    say "missing: ${missing_things[*]}"
    say "apt-get not found: install the equivalents of these Debian packages: ${missing_packages[*]}"
    say "hint: set OVN_PKGDATADIR if the schemas are not in ${schema_dirs[*]}"
    exit 1
  fi
  if [[ $EUID -ne 0 ]]; then
    say "missing: ${missing_things[*]}"
    say "installation requires root; run: sudo apt-get update && sudo $command"
    exit 1
  fi
  say "installing Debian packages: ${missing_packages[*]}"
  local log
  log=$(mktemp)
  forbid_service_start
  # Package lists may be empty or stale. Update them only if the packages are unavailable.
  if ! apt_install "${missing_packages[@]}" >"$log" 2>&1; then
    if ! { apt-get -q update </dev/null && apt_install "${missing_packages[@]}"; } >"$log" 2>&1; then
      cat "$log" >&2
      rm -f "$log"
      say "failed: $command"
      exit 1
    fi
  fi
  rm -f "$log"
  find_missing
  if [[ ${#missing_things[@]} -ne 0 ]]; then
    say "still missing after installation: ${missing_things[*]}"
    exit 1
  fi
}

# Downloads openssh-server and its missing libraries to the current directory.
download_sshd() {
  local libraries
  mapfile -t libraries < <(apt-get -s install --no-install-recommends openssh-server | awk '/^Inst lib/ { print $2 }')
  apt-get -qq -o APT::Sandbox::User=root download openssh-server "${libraries[@]}" >&2
}

# The package is only unpacked, because installing it would enable an SSH server on this machine.
unpack_sshd() {
  local prefix=.cache/sshd package
  [[ -x /usr/sbin/sshd || -d $prefix ]] && return
  fail_if_checking sshd
  say "unpacking openssh-server in $prefix"
  rm -rf "$prefix.new"
  mkdir -p "$prefix.new"
  if ! (cd "$prefix.new" && { download_sshd || { apt-get -qq update >&2 && download_sshd; }; }); then
    say "cannot download openssh-server"
    say "hint: run sudo apt-get update, or install /usr/sbin/sshd"
    exit 1
  fi
  for package in "$prefix.new"/*.deb; do dpkg-deb --extract "$package" "$prefix.new"; done
  mv "$prefix.new" "$prefix"
}

require_node() {
  local version major minor
  version=$(node -p process.versions.node 2>/dev/null) || version=0.0
  IFS=. read -r major minor _ <<<"$version"
  if ((major < 20 || (major == 20 && minor < 19))); then
    say "Node.js 20.19 or newer and npm are required; found: ${version/#0.0/none}"
    exit 1
  fi
}

# Installs the locked packages of a directory. npm writes node_modules/.package-lock.json last, so that file marks a
# complete installation. --check ignores its age, because switching branches also touches the lock file.
install_node_packages() {
  local marker=$1/node_modules/.package-lock.json
  if [[ -e $marker ]] && { $check || [[ ! $1/package-lock.json -nt $marker ]]; }; then return; fi
  fail_if_checking "Node.js packages in $1/node_modules"
  say "installing Node.js packages in $1/node_modules (npm ci)"
  (cd "$1" && npm ci --no-audit --no-fund --loglevel=error >&2)
  touch "$marker"
}

# install_bun_package DIRECTORY PACKAGE [NPM-OPTION...]. Bun is not a devDependency because it is as large as all
# other packages together.
install_bun_package() {
  local prefix=node_modules/.native/$1
  grep -qsF "\"$bun_version\"" "$prefix/node_modules/$2/package.json" && return
  fail_if_checking "$2 $bun_version"
  say "installing $2 $bun_version"
  mkdir -p "$prefix"
  echo '{}' >"$prefix/package.json"
  (cd "$prefix" && npm install --no-audit --no-fund --loglevel=error "${@:3}" "$2@$bun_version" >&2)
}

install_bun() {
  install_bun_package bun bun
  [[ -z ${ARCH-} || $ARCH == "$(node -p process.arch)" ]] && return
  if [[ $ARCH != arm64 && $ARCH != x64 ]]; then
    say "unsupported ARCH=$ARCH: expected arm64 or x64"
    exit 1
  fi
  install_bun_package "$ARCH" "@oven/bun-linux-${ARCH/arm64/aarch64}" --force --os=linux --cpu="$ARCH"
}

# Debian 12 has no Kubernetes API server, Helm or actionlint, so these programs come from conda-forge unless they
# are in PATH.
install_conda_programs() {
  local prefix=$PWD/.cache/conda-forge
  local programs=(etcd kube-apiserver kube-controller-manager kubectl helm buildah crun actionlint)
  PATH="$prefix/bin:$PATH" type -P "${programs[@]}" >/dev/null && return
  fail_if_checking "${programs[*]}"
  if ! type -P micromamba >/dev/null; then
    say "cannot install programs from conda-forge: micromamba not found"
    say "hint: install micromamba, or add these programs to PATH: ${programs[*]}"
    exit 1
  fi
  say "installing programs from conda-forge in $prefix"
  micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge \
    etcd kubernetes-{server,client}="$kubernetes_version" kubernetes-helm buildah crun actionlint >&2
}

# Two runs at the same time must not install over each other.
exec {lock}<package.json
if type -P flock >/dev/null; then flock "$lock"; fi

check=false
if [[ ${1-} == --check ]]; then
  check=true
  shift
fi
mode=${1-}
if [[ ! $mode =~ ^(--(npm|demo|native|tools|guest|release|package))?$ ]]; then
  say "unknown option $mode: expected --npm, --demo, --native, --tools, --guest, --release or --package"
  exit 1
fi

require_node
install_node_packages .
case $mode in
  "")
    install_debian_packages "${test_needs[@]}"
    unpack_sshd
    ;;
  --demo) install_debian_packages "${demo_needs[@]}" ;;
  --native) install_bun ;;
  --tools) for directory in tools/docs tools/package; do install_node_packages "$directory"; done ;;
  --guest) install_debian_packages qemu-system-x86:qemu-system-x86_64 kmod:depmod ;;
  --release)
    for arch in x64 arm64; do ARCH=$arch install_bun; done
    install_debian_packages debhelper:dh
    type -P helm >/dev/null || install_conda_programs
    ;;
  --package)
    for arch in x64 arm64; do ARCH=$arch install_bun; done
    install_node_packages tools/package
    install_debian_packages "${package_needs[@]}"
    install_conda_programs
    ;;
esac
