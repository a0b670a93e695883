#!/usr/bin/env bash
# Runs a command as root under Debian's kernel, in an emulated machine without a network. The tests of the kernel
# datapath use it, so that they need neither KVM nor the openvswitch module on the host.
#
#   scripts/test/run-in-guest.sh COMMAND [ARGUMENT...]
#
# The guest mounts the host's files read-only, and keeps its changes in memory. The command's standard output goes
# to standard output; its standard error and the kernel log go to standard error. The script fails if the command
# fails. The first run unpacks the kernel in .cache/guest.
set -euo pipefail
cd "$(dirname "$0")/../.."
export PATH="$PATH:/usr/sbin:/sbin"
cache=$PWD/.cache/guest

unpack_kernel() {
  rm -rf "$cache.partial"
  scripts/apt/unpack-packages.sh host "$cache.partial" linux-image-amd64 busybox-static
  depmod --basedir "$cache.partial" "$(ls "$cache.partial/lib/modules")"
  mv "$cache.partial" "$cache"
}

# Writes the initial file system to the current directory. Its arguments are the command.
write_initramfs() {
  mkdir bin sbin lower changes host
  cp "$cache/bin/busybox" bin
  ln -s busybox bin/sh
  modprobe --dirname "$cache" --set-version "$version" --show-depends --all virtio_pci 9pnet_virtio 9p overlay |
    while read -r action module _; do
      [[ $action == insmod && ! -e ${module##*/} ]] || continue
      cp "$module" .
      echo "${module##*/}"
    done >boot-modules
  # The kernel runs this program to load all other modules on demand.
  cat >sbin/modprobe <<EOF
#!/bin/sh
exec chroot /host /sbin/modprobe --dirname ${cache@Q} "\$@"
EOF
  cat >init <<EOF
#!/bin/sh
/bin/busybox --install -s /bin
for module in \$(cat boot-modules); do insmod \$module; done
mount -t 9p -o ro,trans=virtio,cache=loose,msize=262144 host /lower
mount -t tmpfs tmpfs /changes
mkdir /changes/upper /changes/work
mount -t overlay -o lowerdir=/lower,upperdir=/changes/upper,workdir=/changes/work overlay /host
mount -t proc proc /host/proc
mount -t sysfs sysfs /host/sys
mount -t devtmpfs devtmpfs /host/dev
mount -t tmpfs tmpfs /host/run
ip link set lo up
# If ovs-vswitchd 3.1 starts within 10 s after boot, it detects no CPU and handles no upcalls.
sleep 10
chroot /host /usr/bin/env PATH=${PATH@Q} HOME=/run TMPDIR=/run ${*@Q} </host/dev/null >/host/dev/ttyS1
echo "guest: exit status \$?"
# Changing a terminal's settings waits for its pending output.
stty sane
poweroff -f
EOF
  chmod +x init sbin/modprobe
}

if [[ $(uname -m) != x86_64 ]]; then
  echo "guest: cannot run on $(uname -m): the guest uses the host's programs, and needs x86_64" >&2
  exit 1
fi
scripts/setup.sh --check --guest
mkdir -p .cache
{ flock 9 && if [[ ! -d $cache ]]; then unpack_kernel >&2; fi; } 9>"$cache.lock"
version=$(ls "$cache/lib/modules")

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/root"
cd "$work/root"
write_initramfs "$@"
find . | bin/busybox cpio -o -H newc >"$work/initramfs" 2>/dev/null

# -icount derives the guest's clock from the executed instructions, so slow emulation causes no timeouts in the guest.
setpriv --pdeathsig KILL qemu-system-x86_64 -nodefaults -no-reboot -display none -accel tcg -icount shift=0 -m 2G \
  -kernel "$cache/boot/vmlinuz-$version" -initrd "$work/initramfs" \
  -append 'console=ttyS0 quiet panic=-1 mitigations=off norandmaps cryptomgr.notests' \
  -virtfs local,path=/,mount_tag=host,readonly=on,security_model=none,multidevs=remap \
  -chardev "stdio,id=console,logfile=$work/console" -serial chardev:console -serial "file:$work/output" </dev/null >&2
tr -d '\r' <"$work/output"
grep -q 'guest: exit status 0' "$work/console"
