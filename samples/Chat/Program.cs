// A chat on three instances of a web application, each a process of its own, without Redis: docs/signalr.md.
// ChatServer.cs and ChatHub.cs are the application. Launcher.cs stands for the platform that runs its instances.
//
// Expected output:
//   web-1 runs as process ...
//   web-2 runs as process ...
//   web-3 runs as process ...
//   Open http://127.0.0.1:... in two windows.
//   Enter 1, 2 or 3 to kill that instance, and again to start it anew. Enter d to replace all. Ctrl+C ends.
using Chat;
using Launching;

if (args is [InstanceProcess.Command, .. string[] settings])
{
    await InstanceProcess.ServeAsync(ChatServer.Build(settings));
    return;
}

// This serves only the page and the instances' addresses. No chat message passes through it.
await using Launcher launcher = new();
await using WebApplication page = Launcher.CreateFront(args).Build();
page.UseFileServer();
await launcher.RunAsync(page);
