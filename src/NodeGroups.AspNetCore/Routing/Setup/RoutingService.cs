using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NodeGroups.Runtime;

namespace NodeGroups.Routing;

/// <summary>Opens the channels for keys and forwarded requests before all other hosted services start, and closes them
/// after those have stopped.</summary>
/// <remarks>The web server stops first. Forwarded requests do not need it, so they still reach the work that is
/// finishing.</remarks>
internal sealed class RoutingService : IHostedService, IDisposable
{
    private const int ReadableNameLength = 64;

    private readonly IServiceProvider _services;
    private readonly RoutingParts _parts;
    private HolderChannel? _keys;

    /// <remarks>The host creates all hosted services before it starts any.</remarks>
    public RoutingService(IServiceProvider services)
    {
        (_services, _parts) = (services, services.GetRequiredService<RoutingParts>());
        _parts.Holders.OnHostStarting();
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        ThrowIfBehindIis(_services.GetService<IConfiguration>());
        string application = NameApplication(_services.GetRequiredService<IHostEnvironment>().ApplicationName);
        Action<HopStream, byte[]> onRequest = _parts.Incoming.Start;

        // Other instances can forward a request as soon as this one holds a key.
        await _parts.Hops.OpenAsync(_parts.Node, $"requests1.{application}", onRequest, cancellationToken).ConfigureAwait(false);
        _keys = new HolderChannel(_parts.Node, _parts.Limits, _parts.Time, _parts.Diagnostics);
        _parts.Holders.Protocol = _keys.Protocol;
        await _keys.OpenAsync($"holders1.{application}", cancellationToken).ConfigureAwait(false);
        _services.GetRequiredService<IHostApplicationLifetime>()
            .ApplicationStopping.Register(_keys.Protocol.StopKeeping);
        (_parts.Node as INodeInternals)?.Context.CountHeldKeys = () => _keys.Protocol.HeldCount;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_keys is { } keys)
        {
            // Once the healthy members have reported, this instance knows which one is slow.
            long started = _parts.Time.GetTimestamp();
            bool AwaitsReports() => !keys.Protocol.IsAgreed && _parts.Time.GetElapsedTime(started) < Holders.SlowReply;
            while ((keys.Protocol.HeldCount > 0 || AwaitsReports()) && !cancellationToken.IsCancellationRequested)
            {
                await Task.Delay(Holders.RetryDelay, _parts.Time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            _parts.Diagnostics.OnKeysAbandoned(keys.Protocol.Close());
        }

        await Task.WhenAll(_keys?.CloseAsync() ?? Task.CompletedTask, _parts.Hops.CloseAsync(cancellationToken))
            .ConfigureAwait(false);
    }

    public void Dispose() => _keys?.Dispose();

    /// <summary>Returns a valid name that no other application has, so that a client cannot reach one by naming its
    /// instance in a token.</summary>
    private static string NameApplication(string? name)
    {
        name ??= "";
        IEnumerable<char> readable = name.Take(ReadableNameLength).Select(static c => char.IsAsciiLetterOrDigit(c) ? c : '-');
        return $"{string.Concat(readable)}.{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, 8)}";
    }

    /// <summary>IIS sets these variables for an application out of process. The holder would reject the pairing token
    /// of the entry.</summary>
    private static void ThrowIfBehindIis(IConfiguration? configuration)
    {
        if (configuration?["APPL_PATH"] is not null && configuration["TOKEN"] is not null && configuration["PORT"] is not null)
        {
            throw new InvalidOperationException(
                "AddNodeGroupsRouting does not support out-of-process hosting in IIS. Set AspNetCoreHostingModel to "
                + "InProcess, or use sticky sessions.");
        }
    }
}
