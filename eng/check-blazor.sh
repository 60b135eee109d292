#!/usr/bin/env bash
# Adds our lines to the SDK's Blazor template, and runs its Program.cs on three hosts of a test cluster, through a kill
# and a restart. The packages must be in a source of NuGet, as after the README's commands.
# Usage: eng/check-blazor.sh FOLDER, which is empty
set -euo pipefail
root=$(realpath "$(dirname "$0")/..")
aspnet=$(grep -F '"Microsoft.AspNetCore.SignalR.Client"' "$root/Directory.Packages.props" | cut -d '"' -f 4)
cd "$1"

dotnet new blazor --no-restore -o Site
dotnet add Site package NodeGroups.AspNetCore
dotnet add Site package NodeGroups.SignalR
sed -i '1i using NodeGroups;
/^var app = builder.Build/i builder.Services.AddNodeGroups(builder.Configuration.GetSection("NodeGroups"));\
builder.Services.AddNodeGroupsDistributedCache();\
builder.Services.AddSignalR().AddNodeGroups();' Site/Program.cs
sed -i 's/\xEF\xBB\xBF//' Site/Program.cs
grep -q AddNodeGroupsDistributedCache Site/Program.cs

dotnet new console --no-restore -o Tests
dotnet add Tests reference Site
dotnet add Tests package Microsoft.AspNetCore.TestHost --version "$aspnet" --no-restore
dotnet add Tests package NodeGroups.Testing
cp "$root/eng/testing/BlazorTests.cs.txt" Tests/Program.cs
dotnet run --project Tests
