#!/usr/bin/env bash
# Starts a built Aspire app host at free ports, and waits until a page of its project has greetings of three replicas.
# With --traces, the dashboard must then have a trace of NodeGroups.
# Usage: eng/check-aspire.sh APPHOST.dll PATH [--traces]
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

# await_lines COUNT PATTERN URL: waits until so many lines of the answer match, for as long as the app host runs.
await_lines() {
  local deadline=$((SECONDS + 180))
  until [ "$(curl --silent --max-time 10 "$3" | grep -c -- "$2")" -ge "$1" ]; do
    kill -0 "$host"
    [ "$SECONDS" -lt "$deadline" ] || { echo "$3 has fewer than $1 lines with '$2'."; return 1; }
    sleep 0.5
  done
}

await_lines 3 '^Hello ' "$page"
[ "${3-}" != --traces ] || await_lines 1 '"name": *"NodeGroups"' "$dashboard/api/telemetry/traces"
