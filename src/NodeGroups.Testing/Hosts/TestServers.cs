using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Testing;

/// <summary>
/// Replaces Kestrel with Microsoft's <c>TestServer</c> in a web application. The types are found by name, so that tests
/// of worker services do not need ASP.NET Core.
/// </summary>
internal static class TestServers
{
    private const string Package = "Microsoft.AspNetCore.TestHost";

    /// <summary>Replaces Kestrel, which would open real sockets on the same port for all hosts.</summary>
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
