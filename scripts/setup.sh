#!/usr/bin/env bash
# Provides missing dependencies, and prints nothing if there are none. Every mode installs the Node.js packages.
#
# These modes need no root, and change nothing outside the checkout:
#
#   scripts/setup.sh             OVN 23.03 and the other programs for `npm test`, unpacked in .cache
#   scripts/setup.sh --npm       only Node.js packages: enough to build, lint and check types
#   scripts/setup.sh --demo      OVN for the demo and the sandbox, unpacked in .cache unless it is installed
#   scripts/setup.sh --native    Bun, to build the executable (for ARCH=arm64 or x64, if set)
#   scripts/setup.sh --tools     the tools for `npm run docs` and `scripts/test/runtimes.sh`
#
# These modes install Debian packages as root, without starting or enabling their services:
#
#   scripts/setup.sh --all       everything for `npm run test:all` and the benchmarks
#   scripts/setup.sh --guest     QEMU, for the kernel test in `npm run test:long`
#   scripts/setup.sh --release   Bun for both architectures, debhelper and Helm
#   scripts/setup.sh --package   everything needed to build and test the packages, the image and the chart
#
# With --check as the first argument, it installs nothing and fails with a hint if a dependency is missing.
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
unpacked_needs=(
  openssl:openssl
  openssh-server:sshd
  socat:socat
  bsdutils:script
  procps:ps
  mandoc:mandoc
  zsh:zsh
  fish:fish
)
# The guides, the suggested fixes and the benchmarks name OVN's installed files. An unpacked shell cannot find its
# completion functions, and an SSH session cannot find an unpacked socat.
installed_needs=(
  "${demo_needs[@]}"
  openvswitch-switch:ovs-vsctl
  ovn-ic:ovn-ic
  ovn-host:ovn-controller
  git:git
  iproute2:ip
  iputils-ping:ping
  nftables:nft
  openssh-client:ssh
  socat:socat
  ansible-core:ansible-playbook
  zsh:zsh
  fish:fish
  chromium-headless-shell:chromium-headless-shell
  prometheus:prometheus
  prometheus:promtool
  systemd:systemd-analyze
)
package_needs=("${installed_needs[@]}" debhelper:dh lintian:lintian debootstrap:debootstrap)
package_needs+=(systemd-container:systemd-nspawn shellcheck:shellcheck)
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

# find_missing NEED...: sets missing_packages and missing_things.
find_missing() {
  local need package
  missing_packages=() missing_things=()
  for need; do
    present "${need#*:}" && continue
    package=${need%%:*}
    missing_things+=("${need#*:}")
    [[ " ${missing_packages[*]} " == *" $package "* ]] || missing_packages+=("$package")
  done
}

# Exits with the result of find_missing unless this run can download the packages.
require_apt() {
  fail_if_checking "${missing_things[*]}"
  type -P apt-get >/dev/null && return
  say "missing: ${missing_things[*]}"
  say "apt-get not found: install the equivalents of these Debian packages: ${missing_packages[*]}"
  say "hint: set OVN_PKGDATADIR if the schemas are not in ${schema_dirs[*]}"
  exit 1
}

# The sandbox uses this directory if OVN is not installed.
unpack_for_demo() {
  find_missing "${demo_needs[@]}"
  [[ ${#missing_packages[@]} -eq 0 || -d .cache/ovn-host ]] && return
  require_apt
  scripts/install-ovn.sh host >/dev/null
}

# vitest.config.ts adds both directories to PATH.
unpack_for_tests() {
  local tools=.cache/tools
  PATH=$PATH:$tools/wrappers/bin find_missing "${unpacked_needs[@]}"
  if [[ ${#missing_packages[@]} -ne 0 ]]; then
    require_apt
    rm -rf "$tools"
    find_missing "${unpacked_needs[@]}"
    say "unpacking ${missing_packages[*]} in $tools"
    scripts/apt/unpack-packages.sh host "$tools" "${missing_packages[@]}"
  fi
  [[ -d .cache/ovn-bookworm ]] && return
  if type -P apt-get >/dev/null; then
    fail_if_checking "OVN 23.03 in .cache/ovn-bookworm"
    scripts/install-ovn.sh bookworm >/dev/null
  else
    # The tests that request no release can still run on the system's OVN.
    find_missing "${demo_needs[@]}"
    [[ ${#missing_packages[@]} -eq 0 ]] || require_apt
  fi
}

# Lists the links that enable systemd units and init scripts. A link to /dev/null masks a unit.
list_service_links() {
  find /etc -type l \( -path '/etc/systemd/*' -o -path '/etc/rc[2S].d/S*' \) ! -lname /dev/null | sort
}

# Disables the services that are not in $1, an earlier result of list_service_links.
disable_new_services() {
  local link
  comm -13 <(echo "$1") <(list_service_links) | while read -r link; do
    case $link in
      /etc/systemd/*) rm -f "$link" ;;
      # The number in the name of an existing link can change.
      *) grep -q "/S..${link##*/S??}\$" <<<"$1" || update-rc.d "${link##*/S??}" disable ;;
    esac
  done
}

# Debian starts and enables each service that it installs. policy-rc.d prevents only the start.
apt_install() (
  links=$(list_service_links)
  policy=/usr/sbin/policy-rc.d
  trap 'disable_new_services "$links"' EXIT
  if [[ ! -e $policy && ! -L $policy ]]; then
    trap 'rm -f "$policy"; disable_new_services "$links"' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod 755 "$policy"
  fi
  DEBIAN_FRONTEND=noninteractive apt-get -q -y -o DPkg::Lock::Timeout=300 \
    install --no-install-recommends "$@" </dev/null
)

install_debian_packages() {
  find_missing "$@"
  [[ ${#missing_packages[@]} -eq 0 ]] && return
  require_apt
  if [[ $EUID -ne 0 ]]; then
    say "cannot install Debian packages without root: ${missing_packages[*]}"
    printf 'hint: run "npm run setup -- %s" as root\n' "$mode" >&2
    exit 1
  fi
  say "installing Debian packages on this system, with their services disabled: ${missing_packages[*]}"
  local log
  log=$(mktemp)
  # Package lists may be empty or stale. Update them only if the packages are unavailable.
  if ! apt_install "${missing_packages[@]}" >"$log" 2>&1; then
    if ! { apt-get -q update </dev/null && apt_install "${missing_packages[@]}"; } >"$log" 2>&1; then
      cat "$log" >&2
      rm -f "$log"
      say "failed: apt-get install --no-install-recommends ${missing_packages[*]}"
      exit 1
    fi
  fi
  rm -f "$log"
  find_missing "$@"
  if [[ ${#missing_things[@]} -ne 0 ]]; then
    say "still missing after installation: ${missing_things[*]}"
    exit 1
  fi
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
  (
    # An older npm runs the install script of SWC, which would unpack itself in the home directory.
    cache=$(mktemp -d)
    trap 'rm -rf "$cache"' EXIT
    cd "$1" && XDG_CACHE_HOME=$cache npm ci --no-audit --no-fund --loglevel=error >&2
  )
  touch "$marker"
}

# Installs Bun for the architecture $1. Bun is not a devDependency because it is as large as all other packages
# together. The package `bun` needs an install script, which npm 12 skips, so this uses the architecture's package.
install_bun() {
  local arch=$1 prefix=node_modules/.native/$1
  if [[ $arch != arm64 && $arch != x64 ]]; then
    say "unsupported architecture $arch: expected arm64 or x64"
    exit 1
  fi
  grep -qsF "\"$bun_version\"" "$prefix/node_modules/bun/package.json" && return
  fail_if_checking "Bun $bun_version for $arch"
  say "installing Bun $bun_version for $arch"
  mkdir -p "$prefix"
  echo '{}' >"$prefix/package.json"
  # Without --force, npm rejects a package for another architecture.
  local package=bun@npm:@oven/bun-linux-${arch/arm64/aarch64}@$bun_version
  (cd "$prefix" && npm install --no-audit --no-fund --loglevel=error --force "$package" >&2)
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
if [[ ! $mode =~ ^(--(npm|demo|native|tools|all|guest|release|package))?$ ]]; then
  say "unknown option $mode: expected --npm, --demo, --native, --tools, --all, --guest, --release or --package"
  exit 1
fi

require_node
install_node_packages .
case $mode in
  "") unpack_for_tests ;;
  --all)
    install_debian_packages "${installed_needs[@]}"
    unpack_for_tests
    ;;
  --demo) unpack_for_demo ;;
  --native) for arch in "$(node -p process.arch)" ${ARCH:+"$ARCH"}; do install_bun "$arch"; done ;;
  --tools) for directory in scripts/docs/tools scripts/package/tools; do install_node_packages "$directory"; done ;;
  --guest) install_debian_packages qemu-system-x86:qemu-system-x86_64 kmod:depmod ;;
  --release)
    for arch in x64 arm64; do install_bun "$arch"; done
    install_debian_packages debhelper:dh
    type -P helm >/dev/null || install_conda_programs
    ;;
  --package)
    for arch in x64 arm64; do install_bun "$arch"; done
    install_node_packages scripts/package/tools
    install_debian_packages "${package_needs[@]}"
    unpack_for_tests
    install_conda_programs
    ;;
esac
