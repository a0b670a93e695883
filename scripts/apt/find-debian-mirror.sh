#!/usr/bin/env bash
# Prints the URL of a Debian mirror: DEBIAN_MIRROR if it is set, and otherwise the mirror in this machine's apt
# sources. Requires neither root nor package lists.
set -euo pipefail

# The patterns below match whole suite names, which excludes security sources such as trixie-security.
debian_suite='(bullseye|bookworm|trixie|forky|duke|sid|(old)*stable|testing|unstable)'

# Prints the URL of the first source of the component `main` whose "SUITE URL" matches the regular expression $1.
# apt parses the sources, so both formats of sources.list(5) are supported.
find_source() {
  local suite url
  # shellcheck disable=SC2016 # apt expands these variables.
  while read -r suite url; do
    [[ "$suite $url" =~ ^$1$ ]] || continue
    echo "${url%/}"
    return
  done < <(apt-get indextargets --no-release-info --format '$(RELEASE) $(REPO_URI)' 'Target-Of: deb' 'Component: main')
  return 1
}

# Vendors' repositories use Debian's suite names too, so a mirror must have an updates suite or the usual path.
find_mirror() {
  type -P apt-get >/dev/null || return
  find_source "$debian_suite-updates .*" || find_source "$debian_suite .*/debian(\.list)?/"
}

if ! mirror=${DEBIAN_MIRROR:-$(find_mirror)}; then
  echo "find-debian-mirror: cannot find a Debian mirror: apt has no Debian source" >&2
  echo "hint: set DEBIAN_MIRROR to the URL of a mirror" >&2
  exit 1
fi

if [[ $mirror == mirror+file:* ]]; then
  # Debian's cloud images use a list of mirrors (apt-transport-mirror(1)), which debootstrap does not support.
  awk 'NF && !/^#/ { print $1; exit }' "${mirror#mirror+file:}"
else
  echo "$mirror"
fi
