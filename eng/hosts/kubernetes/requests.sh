# shellcheck shell=bash disable=SC2154 # basket.sh sets $shop
# Stands in for an ingress: sends requests in turn to the pods that the service "orders" lists as ready.

# The last line of the file "endpoints" has the current addresses.
watch_endpoints() {
  local ready='{{range .endpoints}}{{if .conditions.ready}}{{index .addresses 0}} {{end}}{{end}}{{"\n"}}'
  kubectl get endpointslices --selector kubernetes.io/service-name=orders --watch -o "go-template=$ready" >endpoints &
}

# request ARGUMENT...: callers run in subshells, so the length of a file counts the requests.
request() {
  local addresses
  read -ra addresses < <(tail -n 1 endpoints)
  [ ${#addresses[@]} -gt 0 ] || return 1
  echo >>requests
  local address=${addresses[$(wc -l <requests) % ${#addresses[@]}]}
  curl --fail --silent --max-time 120 --cookie cookies --cookie-jar cookies --connect-to "::$address:" "$@"
}

# under_load STEP: requests the basket up to twice per second during the step. Each response must have all items.
under_load() {
  local sender
  : >responses
  touch is-loaded
  send_requests &
  sender=$!
  "$1"
  rm is-loaded
  wait $sender
  echo "During $1, $(grep -c failed responses || true) of $(wc -l <responses) requests failed."
  [ "$(sort -u responses)" = complete ]
}

send_requests() {
  while [ -e is-loaded ]; do
    if request --show-error "$shop/shop" >loaded-page && grep -qF "<ul>$(<basket)</ul>" loaded-page; then
      echo complete
    else
      echo failed
    fi >>responses
    sleep 0.5
  done
}
