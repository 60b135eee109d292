// A shop with sign-in, a session, a hub, caches, a flag and a nightly job, on three instances: docs/web-farm.md.
// Shop.cs is the application. This file stands for the platform: it runs the instances behind a proxy.
//
// Expected output:
//   web-1 runs as process ...
//   web-2 runs as process ...
//   web-3 runs as process ...
//   Open http://127.0.0.1:... in two windows.
//   Enter 1, 2 or 3 to kill that instance, and again to start it anew. Enter d to replace all. Ctrl+C ends.
using Launching;
using WebFarm;

if (args is [InstanceProcess.Command, .. string[] settings])
{
    await InstanceProcess.ServeAsync(Shop.Build(Shop.Create(settings)));
    return;
}

DirectoryInfo folder = Directory.CreateTempSubdirectory("shop");
try
{
    await using Launcher launcher = new($"--ConnectionStrings:Shop=Data Source={Path.Combine(folder.FullName, "shop.db")}");
    await Proxy.RunAsync(launcher, args);
}
finally
{
    folder.Delete(recursive: true);
}
