#!/usr/bin/env bash
# Unpacks Debian packages with all their dependencies into a new directory. Requires apt but not root, runs no
# maintainer script, and changes nothing on the system.
#
#   scripts/apt/unpack-packages.sh SUITE DIR PACKAGE...
#
# SUITE is a Debian release such as trixie, or `host` for this machine's apt sources. For a Debian release,
# find-debian-mirror.sh selects the mirror; set DEBIAN_MIRROR to override it.
#
# DIR/wrappers is an installation prefix. Its bin directory has a script for each program of the named packages,
# which runs the program with the libraries in DIR.
set -euo pipefail

suite=$1 dir=$(realpath -m "$2") packages=("${@:3}")

say() { printf 'unpack-packages: %s\n' "$*" >&2; }

# Gives apt its own package lists and an empty package database. The host's mirror access settings stay, but not
# its hooks, which write to /var.
configure_apt() {
  mkdir -p "$work"/{lists,archives}/partial
  : >"$work/status"
  cat <<END
#clear APT::Update;
#clear AptCli::Hooks;
Dir { State "$work"; State::Status "$work/status"; Cache "$work"; Log "$work"; };
APT::Sandbox::User "root";
Acquire::Languages "none";
END
  [[ $suite != host ]] || return 0
  local mirror
  mirror=$("$(dirname "$0")/find-debian-mirror.sh")
  # Experimental is not a complete release: apt selects the packages that it lacks from sid.
  local source sources=("$suite")
  [[ $suite != experimental ]] || sources+=(sid)
  for source in "${sources[@]}"; do
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $source main"
  done >"$work/sources.list"
  cat <<END
Dir::Etc { SourceList "$work/sources.list"; SourceParts "/dev/null"; };
Dir::Etc { Preferences "/dev/null"; PreferencesParts "/dev/null"; };
APT::Default-Release "$suite";
END
}

download() {
  # An unreachable source matters only if it has one of the packages.
  apt-get -c "$work/apt.conf" -q update || true
  apt-get -c "$work/apt.conf" -q -y install --no-install-recommends --download-only "${packages[@]}"
}

# Extracts all archives, and lists the files of each in ARCHIVE.files.
extract() {
  local archive
  mkdir -p "$root"/usr/{bin,sbin,lib,lib64}
  # Some packages in older releases install files here.
  ln -s usr/bin usr/sbin usr/lib usr/lib64 "$root"
  for archive in "$work"/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$archive" | tar -xv --keep-directory-symlink --no-same-owner -C "$root" >"$archive.files"
  done
}

is_program() { [[ -f $1 && -x $1 && $1 != *.so* ]] && cmp -s -n 4 "$1" <(printf '\177ELF'); }

# Writes the wrapper of a program. All paths are relative, so that DIR can be moved.
write_wrapper() {
  local program=$1 name=${1##*/} loader
  loader=$(echo usr/lib/*-linux-gnu*/ld-linux*.so.*)
  # The kernel names the process after this link, and ovn-ctl recognizes its daemons by that name.
  ln -sf "../../$loader" "wrappers/loaders/$name"
  cat >"wrappers/bin/$name" <<END
#!/bin/sh
wrapper=\$0
[ ! -L "\$0" ] || wrapper=\$(readlink -f "\$0")
root=\${wrapper%/*}/../..
[ -e /usr/lib/ssl/openssl.cnf ] || export OPENSSL_CONF="\${OPENSSL_CONF:-\$root/etc/ssl/openssl.cnf}"
exec "\$root/wrappers/loaders/$name" --argv0 "\$0" --library-path "\$root/${loader%/*}" "\$root/$program" "\$@"
END
  chmod 755 "wrappers/bin/$name"
}

write_wrappers() (
  cd "$root"
  mkdir -p wrappers/{bin,loaders}
  ln -s ../usr/share wrappers/share
  for package in "${packages[@]}"; do
    while read -r file; do
      if is_program "$file"; then write_wrapper "${file#./}"; fi
    done < <(cat "$work/archives/$package"_*.files)
  done
)

if ! type -P apt-get dpkg-deb >/dev/null; then
  say "cannot unpack ${packages[*]} from $suite: requires apt-get and dpkg-deb (Debian or Ubuntu)"
  exit 1
fi

# Build in a sibling directory so that DIR is never incomplete.
mkdir -p "$(dirname "$dir")"
work=$(mktemp -d "$dir.XXXXXX")
root=$work/root
trap 'rm -rf "$work"' EXIT

configure_apt >"$work/apt.conf"
if ! download </dev/null >"$work/log" 2>&1; then
  tail -n 30 "$work/log" >&2
  say "cannot download the packages from $suite"
  echo "hint: check apt's sources and proxy settings; a Debian release also requires debian-archive-keyring" >&2
  exit 1
fi
extract
write_wrappers
mv -T "$root" "$dir"
