# shellcheck shell=bash
# Starts the control plane and the cluster DNS of Kubernetes at 10.99.0.1. They are ordinary processes that run no
# container. Their files and logs are in the current folder.

start_control_plane() {
  ip link set lo up
  ip tuntap add tap0 mode tap
  ip address add 10.99.0.1/24 dev tap0
  ip link set tap0 up
  ip route add 10.244.0.0/24 via 10.99.0.2

  start_api_server
  local options=(--kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0)
  kube-scheduler "${options[@]}" &>scheduler.log &
  kube-controller-manager "${options[@]}" --service-account-private-key-file accounts.key \
    --root-ca-file certificates/apiserver.crt --flex-volume-plugin-dir "$PWD/plugins" \
    --node-monitor-grace-period 10m &>controllers.log &
  start_dns
  await kubectl get serviceaccount default &>/dev/null
}

# Also writes $KUBECONFIG, with one token for all parts.
start_api_server() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,1,system:masters" >tokens.csv
  openssl genrsa -out accounts.key 2048
  etcd --data-dir etcd &>etcd.log &
  kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates --token-auth-file tokens.csv \
    --bind-address 10.99.0.1 --advertise-address 10.99.0.1 --kubelet-preferred-address-types InternalIP \
    --service-cluster-ip-range 10.0.0.0/24 --service-account-issuer check \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key &>apiserver.log &

  await test -s certificates/apiserver.key
  export KUBECONFIG=$PWD/kubeconfig
  kubectl config set-cluster check --server https://10.99.0.1:6443 \
    --certificate-authority certificates/apiserver.crt --embed-certs
  kubectl config set-credentials admin --token "$token"
  kubectl config set-context check --cluster check --user admin
  kubectl config use-context check
  await kubectl get --raw /readyz &>/dev/null
}

# It caches answers and denials for 30 seconds, as the DNS of a usual cluster does, and forwards nothing.
start_dns() {
  cat >Corefile <<END
. {
  bind 10.99.0.1
  cache 30
  kubernetes cluster.local {
    kubeconfig $KUBECONFIG check
    ttl 30
  }
}
END
  coredns -conf Corefile &>dns.log &
}
