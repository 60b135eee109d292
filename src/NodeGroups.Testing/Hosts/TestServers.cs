using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing;

/// <summary>Gives a web application Microsoft's test server. The types are found by their public names, so that tests of
/// workers need no ASP.NET Core.</summary>
internal static class TestServers
{
    private const string Package = "Microsoft.AspNetCore.TestHost";

    /// <summary>Kestrel would open real sockets, at the same port for all hosts.</summary>
    /// <exception cref="InvalidOperationException">The tests lack the package of the test server.</exception>
    public static void ReplaceKestrel(IServiceCollection services)
    {
        ServiceDescriptor? server = services.LastOrDefault(static service =>
            !service.IsKeyedService && service.ServiceType.FullName == "Microsoft.AspNetCore.Hosting.Server.IServer");
        if (server?.ImplementationType?.Namespace?.StartsWith("Microsoft.AspNetCore.Server.Kestrel", StringComparison.Ordinal) == true)
        {
            Type testServer = Type.GetType($"{Package}.TestServer, {Package}") ?? throw new InvalidOperationException(
                "A web application in a test cluster needs Microsoft's test server. Add the package to your test "
                + $"project: dotnet add package {Package}");
            services[services.IndexOf(server)] = ServiceDescriptor.Singleton(server.ServiceType, testServer);
        }
    }
}
