#!/usr/bin/env bash
# Pastes the README's web example into a new project, and runs it as three processes with separate home folders, as in
# containers. Endpoints that use each feature once are added before its last statement.
# Usage: eng/check-web-example.sh FOLDER, which is empty
set -euo pipefail
readme=$(realpath "$(dirname "$0")/../README.md")
cd "$1"

example=$(awk '/^```cs$/ { on = 1; next } on && /^```/ { exit } on' "$readme")
dotnet new web --no-restore
for package in $(sed -n 's|.*// package ||p' <<<"$example") NodeGroups.FusionCache; do
  dotnet add package "$package" --no-restore
done

echo "$example" >Program.cs
dotnet build -warnaserror -o out

cat >probes.txt <<'END'
app.MapGet("/visits", (HttpContext http) =>
{
    http.Session.SetInt32("visits", (http.Session.GetInt32("visits") ?? 0) + 1);
    return http.Session.GetInt32("visits");
});
app.MapGet("/rooms/{room}/holder", (INode node) => node.Name).RouteToHolder("rooms/{room}");
app.MapGet("/caches", async (HybridCache hybrid, IFusionCache fusion, IHubPresence<Room> presence) =>
{
    await hybrid.RemoveAsync("tea");
    await fusion.RemoveAsync("tea");
    return (await presence.GetAllAsync()).IsComplete;
});
END
{
  printf 'using %s;\n' Microsoft.Extensions.Caching.Hybrid NodeGroups.SignalR ZiggyCreatures.Caching.Fusion
  sed -e '/^var app/i builder.Services.AddFusionCache().WithNodeGroupsBackplane();' -e '/^app.MapHub/r probes.txt' \
    <<<"$example"
} >Program.cs
dotnet build -warnaserror -o out

processes=()
urls=()
trap 'kill "${processes[@]}"; wait' EXIT
mkdir seeds
for name in web-1 web-2 web-3; do
  mkdir "$name"
  HOME=$PWD/$name dotnet "out/${PWD##*/}.dll" --urls http://127.0.0.1:0 \
    --NodeGroups:Name="$name" --NodeGroups:SeedsFolder="$PWD/seeds" >"$name.log" &
  processes+=($!)
  urls+=("$(timeout 60 grep -m 1 -o 'http://127.0.0.1:[0-9]*$' < <(tail -n +1 -F --pid=$! "$name.log"))")
done

# expect TEXT PATH: requests PATH at each instance in turn, as one browser.
expect() {
  local url found=
  for url in "${urls[@]}"; do
    found+="$(curl -fsS --noproxy '*' -b cookies -c cookies "$url$2") "
  done
  [ "$found" = "$1 " ] || { echo "$2 returned '$found' instead of '$1'."; return 1; }
}

expect '1 2 3' /visits
curl -fsS --noproxy '*' -X POST "${urls[1]}/rooms/red/hub/negotiate?negotiateVersion=1" >/dev/null
expect 'web-2 web-2 web-2' /rooms/red/holder
expect 'true true true' /caches
