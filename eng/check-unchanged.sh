#!/usr/bin/env bash
# Starts the tutorial's application in further ways, without a change to its code or its appsettings.json. At last, a
# build writes OpenAPI although that file names a cluster.
# Usage: eng/check-unchanged.sh FOLDER, in which eng/check-tutorial.sh has made the project Shop
set -euo pipefail
root=$(realpath "$(dirname "$0")/..")
aspnet=$(grep -F '"Microsoft.AspNetCore.SignalR.Client"' "$root/Directory.Packages.props" | cut -d '"' -f 4)
cd "$1"

check_factories() {
  dotnet new console --no-restore -o Factories
  dotnet add Factories reference Shop
  dotnet add Factories package Microsoft.AspNetCore.Mvc.Testing --version "$aspnet" --no-restore
  cat >Factories/Program.cs <<END
using Microsoft.AspNetCore.Mvc.Testing;

static class Tests
{
    static async Task Main()
    {
        await using WebApplicationFactory<Program> one = new(), other = new();
        HttpClient[] alone = await Task.WhenAll(Task.Run(() => one.CreateClient()), Task.Run(() => other.CreateClient()));
$(awk '/^## WebApplicationFactory/ { found = 1 } found && /^```cs$/ { on = 1; next } on && /^```/ { exit } on' "$root/docs/testing.md")
        string[] pages = await Task.WhenAll(alone.Append(second).Select(client => client.GetStringAsync("/greet/Ada")));
        Console.WriteLine($"members: {string.Join(' ', pages.Select(page => page.Count('\n')))}");
    }
}
END
  dotnet build Factories

  # A factory finds the application only from the output folder, where test runners start.
  (cd Factories/bin/Debug/net10.0 && TMPDIR=$PWD dotnet Factories.dll) | tee factories.log
  grep -qx 'members: 1 1 2' factories.log
}

check_aspire() {
  mkdir AppHost
  cp "$root/samples/Aspire/AppHost/Program.cs" AppHost/
  sed '/src\/NodeGroups/d
    s|</OutputType>|&<TargetFramework>net10.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings>|' \
    "$root/samples/Aspire/AppHost/AppHost.csproj" >AppHost/AppHost.csproj
  dotnet add AppHost package NodeGroups --no-restore
  dotnet build AppHost
  "$root/eng/check-aspire.sh" AppHost/bin/Debug/net10.0/AppHost.dll /greet/Ada
}

check_document() {
  local package
  for package in Microsoft.AspNetCore.OpenApi Microsoft.Extensions.ApiDescription.Server; do
    dotnet add Shop package "$package" --version "$aspnet" --no-restore
  done
  sed -i 's/^builder.Services.AddScoped/builder.Services.AddOpenApi();\n&/' Shop/Program.cs
  sed -i 's/"Security"/"Seeds": ["127.0.0.1:1"], "MinimumMembers": 2, "DataFolder": "data", &/' Shop/appsettings.json
  rm Shop/cluster.key
  dotnet build Shop
  grep -F '/greet/{name}' Shop/obj/Shop.json
  [ ! -e Shop/data ]
}

check_factories
check_aspire
check_document
