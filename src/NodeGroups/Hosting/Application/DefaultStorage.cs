using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Runtime;

namespace NodeGroups;

/// <summary>Decides whether an application keeps data in its seeds folder without being configured to. In development
/// and in tests, each run must start empty.</summary>
internal static class DefaultStorage
{
    public static bool AppliesToValues(IServiceProvider services, Platform platform)
    {
        if (services.GetService<IHostEnvironment>() is not { } environment || environment.IsDevelopment())
        {
            return false;
        }

        bool hasTestServer =
            services.GetService<IHostLifetime>()?.GetType().Namespace == "Microsoft.AspNetCore.TestHost";
        return !platform.HasLastingFiles || !(hasTestServer || IsRunByOtherProgram(environment));
    }

    /// <remarks><c>WebApplicationFactory</c> can also use Kestrel, but the application's assembly is never the entry
    /// assembly.</remarks>
    public static bool IsRunByOtherProgram(IHostEnvironment environment)
    {
        string application = environment.ApplicationName;
        return application != Assembly.GetEntryAssembly()?.GetName().Name
            && Array.Exists(AppDomain.CurrentDomain.GetAssemblies(), one => one.GetName().Name == application);
    }
}
