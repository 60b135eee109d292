#!/usr/bin/env bash
# Takes the pictures in docs/pictures: the live page of samples/Dashboard after one of its workers has failed,
# samples/Chat after one of its instances was killed, and a trace of samples/Aspire.
# It needs Chromium; NODEGROUPS_BROWSER names one that is not on the path.
set -euo pipefail
cd "$(dirname "$0")/.."
profile=$(mktemp -d)
trap 'rm -rf "$profile"' EXIT

dotnet build samples/Dashboard -c Release -v q -nologo
coproc sample { exec dotnet run -c Release --no-build --project samples/Dashboard; }
pid=$sample_PID output=${sample[0]} input=${sample[1]}
read -r _ address <&"$output"

# Enter lets a worker fail. The pauses give the page some past to show.
sleep 10
echo >&"$input"
sleep 5

"${NODEGROUPS_BROWSER:-chromium}" --headless --no-sandbox --disable-gpu --disable-background-networking \
  --disable-component-update --hide-scrollbars --user-data-dir="$profile" --window-size=1100,1060 --virtual-time-budget=500 \
  --screenshot=docs/pictures/live-page.png "$address"

# The sample ends with its input.
exec {input}>&-
wait "$pid"

NODEGROUPS_CHAT_PICTURE=$PWD/docs/pictures/chat.png \
  dotnet test tests/NodeGroups.Browser.Tests -c Release --filter ChatTests

dotnet build samples/Aspire/AppHost -c Release -v q -nologo
eng/check-aspire.sh artifacts/bin/AppHost/release/AppHost.dll / --traces docs/pictures/trace.png
