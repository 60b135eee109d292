#!/usr/bin/env bash
# Starts a built Aspire app host at free ports, and waits until a page of its project has greetings of three replicas.
# The live page at /cluster must answer, too.
# With --traces, the dashboard must then have one trace in which each replica has processed a message. That needs jq.
# With PICTURE, Chromium takes a picture of that trace.
# Usage: eng/check-aspire.sh APPHOST.dll PATH [--traces [PICTURE]]
set -euo pipefail

ports=()
for port in $(shuf -i 20000-32000 -n 50); do
  (: <>"/dev/tcp/127.0.0.1/$port") 2>/dev/null || ports+=("$port")
  [ ${#ports[@]} -lt 3 ] || break
done
dashboard=http://127.0.0.1:${ports[0]}
page=http://localhost:${ports[2]}$2

ASPNETCORE_URLS=$dashboard ASPIRE_DASHBOARD_OTLP_ENDPOINT_URL=http://127.0.0.1:${ports[1]} \
  ASPIRE_ALLOW_UNSECURED_TRANSPORT=true ASPIRE_DASHBOARD_UNSECURED_ALLOW_ANONYMOUS=true \
  ASPIRE_DASHBOARD_TELEMETRY_OPTOUT=true ASPIRE_VERSION_CHECK_DISABLED=true \
  dotnet "$1" --Port "${ports[2]}" &
host=$!
trap 'kill "$host"; wait "$host"' EXIT

# await COMMAND...: repeats a command until it succeeds, for as long as the app host runs.
await() {
  local deadline=$((SECONDS + 180))
  until "$@"; do
    kill -0 "$host"
    [ "$SECONDS" -lt "$deadline" ] || { echo "$1 has never succeeded."; return 1; }
    sleep 0.5
  done
}

has_three_greetings() {
  [ "$(curl --silent --max-time 10 "$page" | grep -c '^Hello ')" -ge 3 ]
}

# Sets trace to the id of the latest trace that has the request, and a subscriber's span from each replica.
find_trace() {
  trace=$(curl --silent --max-time 10 "$dashboard/api/telemetry/traces" | jq -er '
    [.data.resourceSpans[] | .resource as $replica | .scopeSpans[].spans[] | . + { $replica }]
    | group_by(.traceId)
    | map(select(any(.name | endswith("HttpRequestIn")) and (map(select(.name == "process all").replica) | unique | length) == 3))
    | max_by(.[0].startTimeUnixNano)[0].traceId')
}

await has_three_greetings
curl --silent --show-error --fail --max-time 10 --output /dev/null "http://localhost:${ports[2]}/cluster/state"
[ "${3-}" = --traces ] || exit 0

# A first request mostly shows the compiler at work. The replicas export their spans every few seconds.
[ -z "${4-}" ] || { for _ in {1..30}; do has_three_greetings; done; sleep 10; }
await find_trace
[ -z "${4-}" ] || dotnet run "$(dirname "$0")/take-picture.cs" -- \
  "$(command -v "${NODEGROUPS_BROWSER:-chromium}")" "$dashboard/traces/detail/$trace" greet "$4"
