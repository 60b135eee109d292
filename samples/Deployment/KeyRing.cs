using Microsoft.AspNetCore.DataProtection;

namespace Deployment;

/// <summary>The keys that encrypt cookies, the tokens of forms, and saved sessions. All instances need the same ones.</summary>
internal static partial class KeyRing
{
    private const string Setting = "KeyRingFolder";
    private const int LockAttempts = 300;
    private static readonly TimeSpan s_lockInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Keeps the ring in the folder of the setting <c>KeyRingFolder</c>, or else in the user's profile.</summary>
    public static void AddKeyRing(this WebApplicationBuilder builder)
    {
        // Never change the name: that signs all users out.
        IDataProtectionBuilder protection = builder.Services.AddDataProtection().SetApplicationName("orders");
        if (FindFolder(builder.Configuration) is { } folder)
        {
            protection.PersistKeysToFileSystem(folder);
        }
    }

    /// <summary>Creates the first key under a lock. Otherwise instances that start together would each make their own, and
    /// reject the others' cookies.</summary>
    public static async Task CreateFirstKeyAsync(this WebApplication app)
    {
        if (FindFolder(app.Configuration) is not { } folder)
        {
            return;
        }

        folder.Create();
        if (folder.GetFiles("key-*.xml").Length == 0)
        {
            await using FileStream held = await LockAsync(Path.Combine(folder.FullName, "first-key.lock"), app.Logger);
            app.Services.GetDataProtector("first key").Protect("");
        }
    }

    private static DirectoryInfo? FindFolder(IConfiguration configuration) =>
        configuration[Setting] is { Length: > 0 } path ? new DirectoryInfo(path) : null;

    private static async Task<FileStream> LockAsync(string path, ILogger logger)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
            }
            catch (IOException) when (attempt < LockAttempts)
            {
                if (attempt == 1)
                {
                    LogWait(logger, path);
                }

                await Task.Delay(s_lockInterval);
            }
        }
    }

    [LoggerMessage(LogLevel.Information, "This instance waits for another, which makes the first key and has locked {Path}.")]
    private static partial void LogWait(ILogger logger, string path);
}
