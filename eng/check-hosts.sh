#!/usr/bin/env bash
# Runs samples/Deployment under real systemd, Docker and Kubernetes, with the commands of its README. Each runs in an
# emulated Debian guest, so no container engine starts on this machine. Only the guest of Kubernetes has a network
# device, which leads to its control plane in a network namespace. Run it by hand after a change of the sample. It
# needs root on Debian for x64, and micromamba for Kubernetes. It takes about a quarter of an hour for each host, and
# writes its logs to artifacts/hosts.
# Usage: eng/check-hosts.sh [systemd] [compose] [kubernetes]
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

# build_systems HOST...
build_systems() {
  local host system=systemd-sysv,udev,dbus,linux-image-cloud-amd64
  local docker=docker.io,docker-cli,docker-compose,docker-buildx
  install_programs debootstrap qemu-system-x86_64 mke2fs
  bootstrap base-image nginx,libicu76,libssl3t64
  for host; do
    if [ "$host" = kubernetes ]; then
      bootstrap kubernetes-guest "$system,containerd,runc,containernetworking-plugins,iproute2"
      install_kubernetes
    else
      bootstrap guest "$system,$docker,nginx,curl,openssl,sudo,libicu76,ca-certificates"
    fi
  done
}

install_kubernetes() {
  install_programs ip curl openssl
  [ ! -e "$cache/kubernetes.is-built" ] || return 0
  has_program micromamba || skip 'It needs micromamba to fetch Kubernetes.'
  micromamba create -y -p "$cache/kubernetes" -c conda-forge kubernetes-{server,node,client} etcd coredns
  touch "$cache/kubernetes.is-built"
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

  cp eng/hosts/*.sh eng/readme.sh "$root/check"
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

# Puts together the files of the guest and of the image. eng/hosts/kubernetes has all other steps.
check_kubernetes() {
  local folder=$work/kubernetes
  mkdir "$folder"
  cp -a "$cache/kubernetes-guest" "$folder/guest"
  cp -a "$cache/base-image" "$folder/image"
  install_runtime "$folder/image"
  cp -r "$work/home/orders/bin/app" "$folder/image/app"
  PATH=$cache/kubernetes/bin:$PATH:/usr/sbin as_new_user eng/hosts/kubernetes/check.sh "$folder"
}

hosts=("$@")
[ $# -gt 0 ] || hosts=(systemd compose kubernetes)
for host in "${hosts[@]}"; do
  if [[ ! $host =~ ^(systemd|compose|kubernetes)$ ]]; then
    echo 'Usage: eng/check-hosts.sh [systemd] [compose] [kubernetes]' >&2
    exit 2
  fi
done

start_check artifacts/hosts
stage systems 30m build_systems "${hosts[@]}" || finish --require-all
[ ${#skipped_stages[@]} -eq 0 ] || finish --require-all
stage publish 20m publish_sample || finish
for host in "${hosts[@]}"; do
  if [ "$host" = kubernetes ]; then
    stage kubernetes 60m check_kubernetes
  else
    stage "$host" 60m check_host "$host"
  fi
done
finish --require-all
