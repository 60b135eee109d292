#!/usr/bin/env bash
# Counts the methods that an empty web application compiles until it has joined a running node and listens: without the
# lines of "Start faster" in docs/deployment.md, with the first, and with both. The packages must be in a source of NuGet.
#   eng/check-start.sh FOLDER
set -euo pipefail
app=$1
recipe=$(sed -n '/^## Start faster/,/^## /{/^<Publish/p}' "$(dirname "$0")/../docs/deployment.md")

dotnet new web --no-restore -n Started -o "$app"
dotnet add "$app" package NodeGroups.AspNetCore --no-restore
cat >"$app/Program.cs" <<'PROGRAM'
using NodeGroups;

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

for lines in 0 1 2; do
  publish_with "$lines"
done

coproc running { run 2; }
read -r _ seed <&"${running[0]}"
limits=(10000 2000 1000)
for lines in 0 1 2; do
  read -r methods _ < <(run "$lines" --NodeGroups:Seeds:0 "$seed" </dev/null)
  echo "With $lines of the lines, the application compiles $methods methods. The limit is ${limits[lines]}."
  [ "$methods" -le "${limits[lines]}" ]
done
