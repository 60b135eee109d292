#!/usr/bin/env bash
# Runs samples/Deployment under real systemd and a real Docker engine, with the commands of its README. Both run in an
# emulated Debian guest without a network device, so no engine starts on this machine. Run it by hand after a change
# of the sample. It needs root on Debian for x64, takes about half an hour, and writes its logs to artifacts/hosts.
# Usage: eng/check-hosts.sh [systemd] [compose]
# shellcheck disable=SC2317 # a stage's function is called by its name
cd "$(dirname "$0")/.." || exit 1
source eng/stages.sh
source eng/steps.sh

export cache=${XDG_CACHE_HOME:-$HOME/.cache}/nodegroups

# bootstrap NAME PACKAGES: makes a Debian system in the cache, once.
bootstrap() {
  [ ! -e "$cache/$1.is-built" ] || return 0
  rm -rf "${cache:?}/$1"
  mkdir -p "$cache/$1"
  debootstrap --variant=minbase "--include=$2" trixie "$cache/$1"
  rm "$cache/$1"/var/cache/apt/archives/*.deb
  touch "$cache/$1.is-built"
}

build_systems() {
  local docker=docker.io,docker-cli,docker-compose,docker-buildx
  install_programs debootstrap qemu-system-x86_64 mke2fs
  bootstrap guest systemd-sysv,udev,dbus,linux-image-cloud-amd64,$docker,nginx,curl,openssl,sudo,libicu76,ca-certificates
  bootstrap base-image nginx,libicu76,libssl3t64
}

# The guest has no SDK, so the steps of the README that build run here.
publish_sample() {
  copy_deployment_sample
  publish_deployment_sample
}

# install_runtime ROOT: at the paths that Microsoft's image has.
install_runtime() {
  local dotnet
  dotnet=$(dirname "$(realpath "$(command -v dotnet)")")
  mkdir -p "$1/usr/share/dotnet" "$1/usr/bin"
  cp -r "$dotnet"/{dotnet,host,shared} "$1/usr/share/dotnet"
  ln -s /usr/share/dotnet/dotnet "$1/usr/bin/dotnet"
}

# make_disk HOST
make_disk() {
  local root=$work/root
  rm -rf "$root" "$work/disk"
  cp -a "$cache/guest" "$root"
  install_runtime "$root"
  mkdir "$root/check" "$root/etc/dotnet"
  echo /usr/share/dotnet >"$root/etc/dotnet/install_location"
  echo guest >"$root/etc/hostname"
  echo '127.0.0.1 localhost guest' >"$root/etc/hosts"
  : >"$root/etc/resolv.conf"

  cp eng/hosts/* eng/readme.sh "$root/check"
  cp -r "$work/home/orders" "$root/check/orders"
  mv "$root/check/orders/bin/app" "$root/check/published"
  cp -a "$cache/base-image" "$root/check/base-image"
  install_runtime "$root/check/base-image"
  cp "eng/hosts/check@.service" "$root/etc/systemd/system"
  ln -s ../check@.service "$root/etc/systemd/system/multi-user.target.wants/check@$1.service"
  mke2fs -q -t ext4 -d "$root" "$work/disk" 8G
}

# check_host HOST: the guest reboots once, and switches itself off at the end.
check_host() {
  make_disk "$1"
  qemu-system-x86_64 -accel tcg,thread=multi -cpu Nehalem -smp 2 -m 4G -nic none -display none -monitor none \
    -serial stdio -drive "file=$work/disk,format=raw,if=virtio,cache=unsafe" \
    -kernel "$cache/guest/vmlinuz" -initrd "$cache/guest/initrd.img" \
    -append 'root=/dev/vda rw console=ttyS0 quiet mitigations=off systemd.mask=serial-getty@ttyS0.service' |
    tee "$work/console"
  grep -q '^The basket has survived all steps' "$work/console"
}

hosts=("$@")
[ $# -gt 0 ] || hosts=(systemd compose)
for host in "${hosts[@]}"; do
  [[ $host == systemd || $host == compose ]] || { echo 'Usage: eng/check-hosts.sh [systemd] [compose]' >&2; exit 2; }
done

start_check artifacts/hosts
stage systems 30m build_systems || finish --require-all
stage publish 20m publish_sample || finish
for host in "${hosts[@]}"; do
  stage "$host" 60m check_host "$host"
done
finish --require-all
