using Microsoft.Extensions.Hosting;

namespace NodeGroups.Testing;

/// <summary>Builds the application for a process of a host.</summary>
/// <param name="addSurroundings">Sets clock, network, disk and log. It runs after the application's registrations.</param>
internal delegate IHost HostApplication(Action<IHostApplicationBuilder> addSurroundings);
