#!/usr/bin/env bash
# Gives the files of samples/Deployment to their vendors' validators. None of them starts the application.
# Usage: eng/check-manifests.sh FOLDER, which is empty
# It needs root, and docker-compose, systemd-analyze, nginx, ip, openssl, kubectl, kube-apiserver and etcd on the path.
set -euo pipefail

# In a network namespace of their own, the servers find their usual ports free, and reach nothing else.
[ "${2-}" = --unshared ] || exec unshare --net "$0" "$1" --unshared
ip link set lo up
sample=$(realpath "$(dirname "$0")/../samples/Deployment")
cd "$1"

# silently COMMAND...: these validators only warn of some mistakes, so any output is a failure.
silently() {
  local printed
  if ! printed=$("$@" 2>&1) || [ -n "$printed" ]; then
    echo "'$*' has failed or warned: $printed" >&2
    return 1
  fi
}

check_compose() {
  CLUSTER_KEY=unused silently docker-compose --file "$sample/compose.yaml" config --quiet
}

# The validator demands that the program exists, and this machine may have .NET elsewhere.
check_systemd() {
  sed "s|=/usr/bin/dotnet |=$(command -v dotnet) |" "$sample/orders@.service" >orders@8081.service
  silently systemd-analyze verify ./orders@8081.service
}

check_nginx() {
  local file
  for file in "$sample"/nginx.*.conf; do
    echo "pid nginx.pid; events { } http { access_log off; include $file; }" >nginx.conf
    silently nginx -t -q -p "$PWD" -c nginx.conf -e stderr
  done
}

# kubectl has no schema of its own. An API server without any node validates, and runs nothing.
check_kubernetes() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,1,system:masters" >tokens.csv
  openssl genrsa -out accounts.key 2048
  trap 'jobs -p | xargs -r kill -KILL' EXIT
  etcd --data-dir etcd >etcd.log 2>&1 &
  kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates --token-auth-file tokens.csv \
    --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none \
    --service-cluster-ip-range 10.0.0.0/24 --service-account-issuer check \
    --service-account-key-file accounts.key --service-account-signing-key-file accounts.key >apiserver.log 2>&1 &

  local kubectl=(kubectl --kubeconfig /dev/null --cache-dir cache --server https://127.0.0.1:6443 --token "$token"
    --certificate-authority certificates/apiserver.crt)
  local end=$((SECONDS + 120))
  until "${kubectl[@]}" get --raw /readyz &>/dev/null; do
    [ $SECONDS -lt $end ] || { tail etcd.log apiserver.log; return 1; }
    sleep 0.5
  done

  "${kubectl[@]}" create namespace orders
  "${kubectl[@]}" label namespace orders pod-security.kubernetes.io/warn=restricted
  "${kubectl[@]}" apply --namespace orders --validate=strict --warnings-as-errors --filename "$sample/kubernetes.yaml"
}

for validator in compose systemd nginx kubernetes; do
  "check_$validator"
  echo "$validator accepts its files."
done
