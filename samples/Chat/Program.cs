// A chat on three instances of a web application, each a process of its own, without Redis: docs/signalr.md.
// ChatServer.cs and ChatHub.cs are the application. Launcher.cs stands for the platform that runs its instances.
//
// Expected output:
//   web-1 runs as process ...
//   web-2 runs as process ...
//   web-3 runs as process ...
//   Open http://127.0.0.1:... in two windows.
//   Enter 1, 2 or 3 to kill that instance, and again to start it anew. Ctrl+C ends.
using Chat;

if (args is [ChatServer.Command, .. string[] settings])
{
    await ChatServer.RunAsync(settings);
}
else
{
    await Launcher.RunAsync(args);
}
