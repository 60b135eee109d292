#!/usr/bin/env bash
# Counts the methods that an empty web application compiles until it has joined a running node and listens: without the
# line of "Start faster" in docs/deployment.md, with it, and with it and a cluster key.
# The packages must be in a source of NuGet.
#   eng/check-start.sh FOLDER
set -euo pipefail
app=$1
recipe=$(sed -n '/^## Start faster/,/^## /{/^<Publish/p}' "$(dirname "$0")/../docs/deployment.md")

dotnet new web --no-restore -n Started -o "$app"
dotnet add "$app" package NodeGroups.AspNetCore --no-restore
cat >"$app/Program.cs" <<'PROGRAM'
using NodeGroups;

if (args is ["key"])
{
    Console.WriteLine(ClusterSecurity.CreateKey());
    return;
}

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Logging.ClearProviders();
builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));
WebApplication app = builder.Build();
await app.StartAsync();
Console.WriteLine($"{System.Runtime.JitInfo.GetCompiledMethodCount()} {app.Services.GetRequiredService<INode>().Address}");
Console.ReadLine();
await app.StopAsync();
PROGRAM

# publish_with LINES
publish_with() {
  echo "<Project><PropertyGroup>$(head -n "$1" <<<"$recipe")</PropertyGroup></Project>" >"$app/Directory.Build.props"
  rm -rf "$app/obj"
  dotnet publish "$app" -c Release -v q -nologo -o "$app/bin/$1"
}

# run LINES ARGUMENT...: ends with its input.
run() {
  dotnet "$app/bin/$1/Started.dll" --urls http://127.0.0.1:0 --NodeGroups:Listen 127.0.0.1:0 "${@:2}"
}

for lines in 0 1; do
  publish_with "$lines"
done

# count LINES LIMIT CONDITION: joins a running node, and fails above the limit.
count() (
  coproc running { run 1; }
  read -r _ seed <&"${running[0]}"
  read -r methods _ < <(run "$1" --NodeGroups:Seeds:0 "$seed" </dev/null)
  echo "With $1 of the lines and $3, the application compiles $methods methods. The limit is $2."
  [ "$methods" -le "$2" ]
)

count 0 10000 'no key'
count 1 2000 'no key'
NODEGROUPS_KEY=$(dotnet "$app/bin/1/Started.dll" key) count 1 2500 'a key'
