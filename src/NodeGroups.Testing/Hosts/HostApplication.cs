using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing;

/// <summary>Builds the application for a process of a host.</summary>
/// <param name="addSurroundings">Sets clock, network, disk and log. It runs after the application's registrations.</param>
/// <returns>The host, which has not started. A program may take time for that, as for its seeding.</returns>
internal delegate Task<IHost> HostApplication(Action<IServiceCollection> addSurroundings);
