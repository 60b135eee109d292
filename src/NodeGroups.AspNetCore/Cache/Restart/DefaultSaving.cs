using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Caching;

/// <summary>Decides whether the distributed cache saves its entries when <c>KeepOnDiskFor</c> is not set, and has the
/// limits for that case.</summary>
internal static class DefaultSaving
{
    /// <summary>The share of a core from which the process counts as busy while it waits for the key ring.</summary>
    public const double BusyShare = 0.07;

    /// <summary>The longest downtime after which saved entries are loaded.</summary>
    public static readonly TimeSpan Downtime = TimeSpan.FromMinutes(15);

    /// <summary>The longest idle wait for the key ring. With the steps on the disk, it delays startup by at most a
    /// second.</summary>
    public static readonly TimeSpan KeyRingTimeout = TimeSpan.FromMilliseconds(900);

    /// <summary>How long a starting instance waits for the folder lock if no entries are being saved or loaded.
    /// Instances that shut down together may be about to save.</summary>
    public static readonly TimeSpan FolderLockTimeout = TimeSpan.FromMilliseconds(100);

    /// <summary>Replaces <see cref="FolderLockTimeout"/> while at most one instance has a file. That instance needs
    /// this time to finish its startup, or to write the seal.</summary>
    public static readonly TimeSpan LoneHolderTimeout = TimeSpan.FromMilliseconds(800);

    public static bool Applies(IServiceProvider services, NodeOptions node) =>
        !string.IsNullOrWhiteSpace(node.SeedsFolder)
        && services.GetService<IHostEnvironment>() is { } environment
        && !environment.IsDevelopment()
        && !IsHostedByTest(services, environment)
        && services.GetService<IDataProtectionProvider>() is not null;

    /// <summary>Returns whether a test runs the application, in whichever environment. Each test would otherwise load
    /// the entries of the previous test.</summary>
    private static bool IsHostedByTest(IServiceProvider services, IHostEnvironment environment) =>
        DefaultStorage.IsRunByOtherProgram(environment)
        || services.GetService<IServer>()?.GetType().FullName == "Microsoft.AspNetCore.TestHost.TestServer";
}
