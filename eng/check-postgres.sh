#!/usr/bin/env bash
# Runs the lines of "Sessions in a database" in docs/deployment.md as two processes, beside a PostgreSQL of its own.
# Then it reboots an application that has KeepOnDiskFor and its key ring in that database, which starts late.
# Usage: eng/check-postgres.sh FOLDER, which is empty. NuGet must find the packages, and initdb must be on the path.
set -euo pipefail
eng=$(realpath "$(dirname "$0")")
cd "$1"

# The server's folder is apart, because the server refuses to run as root, and its user cannot reach FOLDER.
server=$(mktemp -d)
as_owner=()
if [ "$(id -u)" -eq 0 ]; then
  chown postgres "$server"
  as_owner=(runuser -u postgres --)
fi

pids=()
urls=()
logs=()
trap 'kill_instances || true; control stop -m immediate || true; rm -rf "$server"' EXIT

kill_instances() {
  kill -KILL "${pids[@]}"
  wait "${pids[@]}" || true
  pids=()
} 2>/dev/null

control() {
  (cd "$server" && "${as_owner[@]}" pg_ctl --silent -D data -l log "$@")
}

start_server() {
  control start -o "-c listen_addresses= -k $server"
}

build_application() {
  local lines package
  lines=$(awk '/^## Sessions in a database/ { found = 1 } found && /^```cs$/ { on = 1; next } on && /^```/ { exit } on' \
    "$eng/../docs/deployment.md")
  dotnet new web --no-restore --name Shop --output .
  for package in NodeGroups.{SignalR,HybridCache,FusionCache}; do
    dotnet add package "$package" --no-restore
  done
  dotnet add package Microsoft.Extensions.Caching.Postgres --version 1.2.2 --no-restore
  package=ZiggyCreatures.FusionCache.Serialization.SystemTextJson
  dotnet add package $package --no-restore --version "$(version_of $package)"

  cat >Program.cs <<END
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;
$(grep '^using' <<<"$lines")

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
$(grep -v '^using' <<<"$lines")
builder.Services.AddDataProtection().PersistKeysToFileSystem(new DirectoryInfo("keys"));

WebApplication app = builder.Build();
app.UseSession();
app.MapGet("/basket", async (HttpContext http, string item) =>
{
    await http.Session.LoadAsync();
    http.Session.SetString("basket", http.Session.GetString("basket") + item);
    await http.Session.CommitAsync();
    return http.Session.GetString("basket");
});

// No entry expires during the check, so only an invalidation removes one.
TimeSpan hour = TimeSpan.FromHours(1);
HybridCacheEntryOptions lasting = new() { Expiration = hour, LocalCacheExpiration = hour };
app.MapGet("/hybrid", async (HybridCache cache, string fill) =>
    await cache.GetOrCreateAsync("price", _ => ValueTask.FromResult(fill), lasting, ["prices"]));
app.MapGet("/hybrid/set", async (HybridCache cache, string value) => await cache.SetAsync("price", value, lasting, ["prices"]));
app.MapGet("/hybrid/remove-tag", async (HybridCache cache) => await cache.RemoveByTagAsync("prices"));
app.MapGet("/fusion", async (IFusionCache cache, string fill) =>
    await cache.GetOrSetAsync("price", fill, new FusionCacheEntryOptions(hour), ["prices"]));
app.MapGet("/fusion/set", async (IFusionCache cache, string value) =>
    await cache.SetAsync("price", value, new FusionCacheEntryOptions(hour), ["prices"]));
app.MapGet("/fusion/remove-tag", async (IFusionCache cache) => await cache.RemoveByTagAsync("prices"));
app.MapGet("/send", (IHubContext<NewsHub> hub) => hub.Clients.All.SendAsync("news"));
app.MapHub<NewsHub>("/news");
app.Run();

sealed class NewsHub : Hub
{
    public override Task OnConnectedAsync() => Clients.Caller.SendAsync("welcome");
}
END
  # A package source may lack the lowest version of a dependency.
  dotnet build -warnaserror -warnnotaserror:NU1603 -o out
}

build_application_with_key_ring() {
  local package=Microsoft.AspNetCore.DataProtection.EntityFrameworkCore
  dotnet new web --no-restore --name Shop --output .
  dotnet add package NodeGroups.AspNetCore --no-restore
  dotnet add package Npgsql.EntityFrameworkCore.PostgreSQL --version 10.0.3 --no-restore
  dotnet add package $package --no-restore --version "$(version_of $package)"

  cat >Program.cs <<END
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using NodeGroups;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddDbContext<ShopContext>(options => options.UseNpgsql(builder.Configuration.GetConnectionString("Cache")));
$(grep -F PersistKeysToDbContext "$eng/../docs/web-farm.md")
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
builder.Services.AddNodeGroupsDistributedCache(cache => cache.KeepOnDiskFor = TimeSpan.FromMinutes(15));
builder.Services.AddSession();

WebApplication app = builder.Build();
app.UseSession();
app.MapGet("/basket", async (HttpContext http, string item) =>
{
    await http.Session.LoadAsync();
    http.Session.SetString("basket", http.Session.GetString("basket") + item);
    return http.Session.GetString("basket");
});
app.Run();

sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options), IDataProtectionKeyContext
{
    public DbSet<DataProtectionKey> DataProtectionKeys => Set<DataProtectionKey>();
}
END
  dotnet build -warnaserror -warnnotaserror:NU1603 -o out
}

version_of() {
  grep -F "\"$1\"" "$eng/../Directory.Packages.props" | cut -d '"' -f 4
}

request() {
  curl --fail --silent --show-error --max-time 30 --cookie cookies --cookie-jar cookies "$@"
}

# expect TEXT COMMAND...: the command must print exactly that.
expect() {
  local printed
  printed=$("${@:2}")
  [ "$printed" = "$1" ] || { echo "'${*:2}' has printed '$printed' instead of '$1'." >&2; return 1; }
}

# await TEXT COMMAND...: repeats the command until it prints that among other text, for up to a minute.
await() {
  local end=$((SECONDS + 60))
  until [[ $("${@:2}") == *"$1"* ]]; do
    [ $SECONDS -lt $end ] || { echo "'${*:2}' has never printed '$1'." >&2; return 1; }
    sleep 0.1
  done
}

# launch NUMBER
launch() {
  logs[$1]=$(mktemp -p . instance-XXXX.log)
  dotnet out/Shop.dll --urls http://127.0.0.1:0 --NodeGroups:SeedsFolder seeds \
    --ConnectionStrings:Cache "Host=$server;Username=shop;Database=postgres" >"${logs[$1]}" &
  pids[$1]=$!
}

# await_instance NUMBER
await_instance() {
  await 'Application started' cat "${logs[$1]}" || { cat "${logs[$1]}"; return 1; }
  urls[$1]=$(sed -n 's/.*Now listening on: //p' "${logs[$1]}")
}

# They start one by one, so that the second finds the first one's key ring.
start_instances() {
  local number
  for number in 0 1; do
    launch $number
    await_instance $number
  done
}

# The exit codes do not count, because a signal during the startup ends Run with an exception.
stop_instances() {
  kill -TERM "${pids[@]}"
  wait "${pids[@]}" || true
  pids=()
}

launch_without_database() {
  launch 0
  launch 1
  # Log event 1975 names what the cache waits for.
  await 'key ring' grep -A 1 -F 'NodeGroups.Caching[1975]' "${logs[@]}"
}

# check_invalidations VALUE: the second instance holds each entry in its memory when the first changes it.
check_invalidations() {
  local cache
  for cache in hybrid fusion; do
    request "${urls[1]}/$cache?fill=old" >/dev/null
    request "${urls[0]}/$cache/set?value=$1"
    await "$1" request "${urls[1]}/$cache?fill=old"
    request "${urls[0]}/$cache/remove-tag"
    await "refilled-$1" request "${urls[1]}/$cache?fill=refilled-$1"
  done
}

# A client of the second instance, by long polling, must get what the first sends.
check_hub() {
  local connection
  connection=${urls[1]}/news\?id=$(request -X POST "${urls[1]}/news/negotiate?negotiateVersion=1" | jq -r .connectionToken)
  request "$connection"
  request --data-binary $'{"protocol":"json","version":1}\x1e' "$connection"
  await '"welcome"' request "$connection"
  request "${urls[0]}/send"
  await '"news"' request "$connection"
}

mkdir sessions reboot
cd sessions
build_application
(cd "$server" && "${as_owner[@]}" initdb --auth trust --username shop --no-sync data >/dev/null)
start_server
start_instances
expect tea request "${urls[0]}/basket?item=tea"
expect tea,milk request "${urls[1]}/basket?item=,milk"
check_invalidations first
check_hub
echo 'Two instances share a session, invalidations and a hub.'

kill_instances
control stop -m immediate
start_server
start_instances
expect tea,milk,rice request "${urls[1]}/basket?item=,rice"
check_invalidations second
check_hub
echo 'The session has survived a kill of both and a crash of the database. Invalidations and the hub still work.'

if grep -A 3 -E '^(fail|crit):' instance-*.log; then
  exit 1
fi

kill_instances
cd ../reboot
build_application_with_key_ring
psql --quiet --host "$server" --username shop postgres \
  --command 'CREATE TABLE "DataProtectionKeys" ("Id" serial PRIMARY KEY, "FriendlyName" text, "Xml" text)'
start_instances
expect tea request "${urls[0]}/basket?item=tea"
stop_instances
control stop

launch_without_database
start_server
await_instance 0
await_instance 1
expect tea,milk request "${urls[0]}/basket?item=,milk"
expect tea,milk,rice request "${urls[1]}/basket?item=,rice"
echo 'The session has survived a reboot after which the database with the key ring started late.'

stop_instances
control stop
launch_without_database
stop_instances
start_server
start_instances
expect tea,milk,rice,salt request "${urls[1]}/basket?item=,salt"
echo 'It has also survived a shutdown during the wait for that database.'

# Log event 1974 reports that the cache has not loaded its saved entries.
if grep -A 1 -F 'NodeGroups.Caching[1974]' instance-*.log; then
  exit 1
fi
