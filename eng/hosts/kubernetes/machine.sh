# shellcheck shell=bash disable=SC2154 # check.sh sets $here
# Starts the only machine of the cluster, an emulated guest at 10.99.0.2. It is made from the folders "guest" and
# "image" in the current folder.

start_machine() {
  cp "$(command -v kubelet)" guest/usr/local/bin
  mkdir -p guest/check guest/etc/cni/net.d
  cp "$KUBECONFIG" "$here/guest/kubelet.yaml" guest/check
  cp "$here/guest/containerd.toml" guest/etc/containerd/config.toml
  cp "$here/guest/pods.conflist" guest/etc/cni/net.d
  cp "$here/guest/kubelet.service" guest/etc/systemd/system
  ln -s ../kubelet.service guest/etc/systemd/system/multi-user.target.wants
  echo guest >guest/etc/hostname
  echo '127.0.0.1 localhost guest' >guest/etc/hosts
  : >guest/etc/resolv.conf
  make_images
  make_volume shared ReadWriteMany
  for volume in data-{0..2}; do
    make_volume "$volume" ReadWriteOnce
  done
  mke2fs -q -t ext4 -d guest disk 8G

  qemu-system-x86_64 -accel tcg,thread=multi -cpu Nehalem -smp 2 -m 4G -display none -monitor none \
    -nic tap,ifname=tap0,script=no,downscript=no,model=virtio-net-pci \
    -serial file:console.log -drive file=disk,format=raw,if=virtio,cache=unsafe \
    -kernel guest/vmlinuz -initrd guest/initrd.img \
    -append 'root=/dev/vda rw console=ttyS0 quiet mitigations=off net.ifnames=0 systemd.getty_auto=no' &
  kubectl wait node guest --for create --timeout 15m
  kubectl wait node guest --for condition=Ready --timeout 5m
}

# The guest reaches no registry, so it imports an archive in the format of "docker save". All images have one layer,
# and the settings of the sample's Dockerfile. The image "pause" holds the namespaces of a pod.
make_images() {
  local layer program='"dotnet", "Deployment.dll"'
  mkdir archive
  install -d -o 1654 -m 700 image/var/lib/orders image/var/lib/orders-shared
  echo 'app:x:1654:1654::/home/app:/bin/sh' >>image/etc/passwd
  tar -C image --exclude='./usr/share/'{doc,locale,man} --exclude='./var/'{cache,lib/apt} -cf archive/layer.tar .
  layer=$(sha256sum <archive/layer.tar | cut -d ' ' -f 1)
  describe_image 1 "$layer" "$program" >archive/1.json
  describe_image 2 "$layer" "$program" >archive/2.json
  describe_image pause "$layer" '"sleep", "infinity"' >archive/pause.json
  cat >archive/manifest.json <<'END'
[
  { "Config": "1.json", "RepoTags": ["orders:1"], "Layers": ["layer.tar"] },
  { "Config": "2.json", "RepoTags": ["orders:2"], "Layers": ["layer.tar"] },
  { "Config": "pause.json", "RepoTags": ["pause:1"], "Layers": ["layer.tar"] }
]
END
  (cd archive && tar -cf ../guest/check/images.tar -- *)
}

# describe_image VERSION LAYER ENTRYPOINT: the last three environment variables save compilation under emulation.
describe_image() {
  cat <<END
{
  "architecture": "amd64",
  "os": "linux",
  "rootfs": { "type": "layers", "diff_ids": ["sha256:$2"] },
  "config": {
    "Labels": { "version": "$1" },
    "User": "1654",
    "WorkingDir": "/app",
    "Entrypoint": [$3],
    "Env": [
      "PATH=/usr/bin", "ASPNETCORE_HTTP_PORTS=8080", "DOTNET_RUNNING_IN_CONTAINER=true",
      "DOTNET_EnableWriteXorExecute=0", "DOTNET_TieredPGO=0", "DOTNET_TC_CallCountThreshold=FFFF"
    ]
  }
}
END
}

# make_volume NAME ACCESS_MODE
make_volume() {
  mkdir -p "guest/volumes/$1"
  kubectl create -f - <<END
apiVersion: v1
kind: PersistentVolume
metadata: { name: $1 }
spec:
  accessModes: [$2]
  capacity: { storage: 1Gi }
  local: { path: /volumes/$1 }
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [guest] }]
END
}
