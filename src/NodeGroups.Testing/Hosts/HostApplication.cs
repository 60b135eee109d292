using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing;

/// <summary>Builds the application for a new process of a test host.</summary>
/// <param name="addSurroundings">Registers the test cluster's clock, network, disk and log. It must run after the
/// application's registrations.</param>
/// <returns>The host, not yet started. Building it can take time, for example if the program seeds a
/// database.</returns>
internal delegate Task<IHost> HostApplication(Action<IServiceCollection> addSurroundings);
