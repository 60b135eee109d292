#!/usr/bin/env bash
# Adds the packages for SignalR and the caches to a new web project, with the lines of the README, and uses
# each once. Usage: eng/check-backplanes.sh FOLDER, which is empty
set -euo pipefail
readme=$(realpath "$(dirname "$0")/../README.md")
cd "$1"

lines=$(awk '/^```cs$/ { on = 1; next } on && /^```/ { exit } on' "$readme")
dotnet new web --no-restore
for package in $(sed -n 's|.*// package ||p' <<<"$lines"); do
  dotnet add package "$package" --no-restore
done

cat >Program.cs <<END
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Caching.Hybrid;
$(grep '^using' <<<"$lines")
using NodeGroups.SignalR;
using ZiggyCreatures.Caching.Fusion;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
$(grep -v '^using' <<<"$lines")
builder.Services.AddScoped<Reports>();

await using WebApplication app = builder.Build();
app.MapHub<ChatHub>("/chat");
await app.StartAsync();
await app.Services.GetRequiredService<HybridCache>().RemoveAsync("tea");
await app.Services.GetRequiredService<IFusionCache>().RemoveAsync("tea");
HubPresence online = await app.Services.GetRequiredService<IHubPresence<ChatHub>>().GetAllAsync();
await app.StopAsync();
return online.IsComplete ? 0 : 1;

sealed class ChatHub : Hub;

sealed class OutboxSender : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
}

sealed class Reports
{
    public Task WriteAsync(DateTimeOffset due, CancellationToken stop) => Task.CompletedTask;
}
END
dotnet build -warnaserror -o out
dotnet "out/${PWD##*/}.dll" --urls http://127.0.0.1:0
