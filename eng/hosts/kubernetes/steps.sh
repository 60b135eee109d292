# shellcheck shell=bash
# The steps of check.sh.

orders=~/orders
key_file=~/orders.key

# follow NAME: runs those commands of the sample's README.
follow() {
  local commands
  commands=$(readme_command "$1" "$orders/README.md")
  (cd "$orders" && bash -eo pipefail -c "$commands")
}

install_sample() {
  kubectl version
  kubectl get nodes -o wide
  kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
  extend_probes
  follow kubernetes-secrets
  follow kubernetes-deploy
  await all_instances_serve
}

# Under emulation, a startup takes minutes, and a response can take many seconds.
extend_probes() {
  sed -i -E -e '/timeoutSeconds:/d' -e 's/(failureThreshold:) 75/\1 300/' \
    -e 's/^( +)periodSeconds:.*/&\n\1timeoutSeconds: 30/' "$orders/kubernetes.yaml"
}

# The later version also sets the seeds folder, which scale_to_zero_and_back needs.
deploy_later_version() {
  local setting='{ name: NodeGroups__SeedsFolder, value: /var/lib/orders-shared/seeds }'
  sed -i -E -e 's/image: orders:1/image: orders:2/' -e "s|^( +)env:$|&\n\1  - $setting|" "$orders/kubernetes.yaml"
  follow kubernetes-deploy
  [ "$(describe_pods '{.spec.containers[0].image}' | uniq)" = orders:2 ]
}

# The budget must allow one eviction, and reject a second until the first pod is back.
evict_pod() {
  local before
  before=$(describe_pod orders-0 '{.metadata.uid}')
  await evict orders-0
  if evict orders-1 2>rejection; then
    return 1
  fi
  grep 'disruption budget' rejection
  await is_replaced orders-0 "$before"
  kubectl wait pod orders-0 --for condition=Ready --timeout 10m
}

# evict POD: sends the request that "kubectl drain" sends.
evict() {
  kubectl create --raw "/api/v1/namespaces/default/pods/$1/eviction" -f - \
    <<<"{ \"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": { \"name\": \"$1\" } }"
}

# is_replaced POD UID
is_replaced() {
  local now
  now=$(describe_pod "$1" '{.metadata.uid}') && [ "$now" != "$2" ]
}

# tail keeps its endless line in memory. At the limit, the kernel kills all processes of the container.
exceed_memory_limit() {
  kubectl exec orders-1 -- tail /dev/zero || true
  kubectl wait pod orders-1 --timeout 10m \
    --for 'jsonpath={.status.containerStatuses[0].lastState.terminated.reason}=OOMKilled'
}

# The three steps of docs/security.md. "nodegroups status" shows fingerprints of the keys.
replace_key() {
  local old new old_fingerprint new_fingerprint before
  before=$(describe_pods '{.status.containerStatuses[0].containerID}')
  follow kubernetes-read-key
  old=$(<"$key_file")
  new=$("$orders/tools/nodegroups" key new)

  write_keys "$old" "$new"
  await keys_are 'all use ([0-9a-f]+); all accept ([0-9a-f]+)'
  old_fingerprint=${BASH_REMATCH[1]}
  new_fingerprint=${BASH_REMATCH[2]}
  write_keys "$new" "$old"
  await keys_are "all use $new_fingerprint; all accept $old_fingerprint"
  write_keys "$new"
  await keys_are "all use $new_fingerprint"
  [ "$(describe_pods '{.status.containerStatuses[0].containerID}')" = "$before" ]
}

write_keys() {
  printf '%s\n' "$@" >"$key_file"
  follow kubernetes-write-key
}

# keys_are PATTERN: a forwarded connection that is reset ends "kubectl port-forward", so each query has its own.
keys_are() {
  local forward line
  read -ra forward < <(readme_command kubernetes-forward "$orders/README.md")
  "${forward[@]}" &>forward.log &
  await grep -qs -e '-> 7400' forward.log
  line=$(follow kubernetes-status | grep '^Keys: ') || true
  kill $! || true
  wait $! || true
  rm forward.log
  [[ $line =~ ^Keys:\ $1$ ]] && echo "After $SECONDS s: $line"
}

scale_to_zero_and_back() {
  kubectl scale statefulset orders --replicas 0
  kubectl wait pods --selector app=orders --for delete --timeout 10m
  follow kubernetes-deploy
}

# The file "exits" gets a line whenever a pod reports a container that has ended.
watch_pods() {
  local ended='{{with .state.terminated}}{{.containerID}} {{.exitCode}} {{.reason}}{{"\n"}}{{end}}'
  kubectl get pods --watch -o "go-template={{range .status.containerStatuses}}$ended{{end}}" >exits &
}

# Only the container that exceeded its limit may have failed.
check_exit_codes() {
  grep '^containerd:' exits | sort -u | cut -d ' ' -f 2- | sort >exit-codes
  uniq -c exit-codes
  [ "$(uniq exit-codes)" = $'0 Completed\n137 OOMKilled' ]
}

# describe_pod POD TEMPLATE
describe_pod() {
  kubectl get pod "$1" -o "jsonpath=$2"
}

# describe_pods TEMPLATE: prints a line for each pod.
describe_pods() {
  kubectl get pods -o "jsonpath={range .items[*]}$1{'\n'}{end}"
}

operator_password() {
  kubectl get secret orders-page -o 'jsonpath={.data.OperatorPassword}' | base64 -d
}

print_logs() {
  tail -n 20 ./*.log
  kubectl get events
  kubectl logs --selector app=orders --prefix --timestamps --tail -1
  kubectl get pods
}
