using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>Two instances on Kestrel, each with a port for HTTP/1.1 and one for HTTP/2 with TLS. The first holds the
/// key <c>jobs/1</c>, so the second forwards its requests.</summary>
internal sealed class KestrelPair : IAsyncDisposable
{
    private static readonly X509Certificate2 s_certificate = CreateCertificate();

    private readonly IKeyHold _hold;

    private KestrelPair(WebApplication holder, WebApplication entry, IKeyHold hold) =>
        (Holder, Entry, _hold) = (holder, entry, hold);

    public WebApplication Holder { get; }

    public WebApplication Entry { get; }

    /// <summary>Gets a client that has a certificate, and keeps no cookies.</summary>
    public HttpClient Client { get; } = new(CreateHandler());

    /// <param name="build">Adds the middleware and the endpoints.</param>
    /// <param name="configure">Adds services.</param>
    /// <param name="environment">The application's environment.</param>
    public static async Task<KestrelPair> StartAsync(
        Action<WebApplication> build, Action<IServiceCollection>? configure = null, string environment = "Production")
    {
        InMemoryNetwork network = new();
        WebApplication holder = await StartOneAsync("holder", seed: null);
        WebApplication entry = await StartOneAsync("entry", holder.Services.GetRequiredService<INode>());
        IKeyHold? hold = await holder.Services.GetRequiredService<IHolders>().TryHoldAsync("jobs/1");
        return new KestrelPair(holder, entry, hold!);

        async Task<WebApplication> StartOneAsync(string name, INode? seed)
        {
            WebApplicationBuilder builder = WebApplication.CreateSlimBuilder(
                [$"--environment={environment}", "--hostBuilder:reloadConfigOnChange=false"]);
            builder.Logging.ClearProviders().AddFakeLogging();
            builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(static kestrel =>
            {
                kestrel.Listen(IPAddress.Loopback, 0);
                kestrel.Listen(IPAddress.Loopback, 0, static port => port.UseHttps(s_certificate, static https =>
                {
                    https.ClientCertificateMode = ClientCertificateMode.AllowCertificate;
                    https.AllowAnyClientCertificate();
                }));
            });
            builder.Services.AddSingleton(TimeProvider.System);
            configure?.Invoke(builder.Services);
            RoutedApp.AddServices(builder.Services);
            builder.Services.AddNodeGroups(options => WebNode.Configure(options, network, name, seed));
            WebApplication web = builder.Build();
            build(web);
            try
            {
                await web.StartAsync();
                return web;
            }
            catch (InvalidOperationException)
            {
                await web.DisposeAsync();
                throw;
            }
        }
    }

    public static SocketsHttpHandler CreateHandler() => new()
    {
        UseCookies = false,
        UseProxy = false,
        SslOptions = new SslClientAuthenticationOptions
        {
            RemoteCertificateValidationCallback = static (_, certificate, _, _) => s_certificate.Equals(certificate),
            ClientCertificates = [s_certificate],
        },
    };

    public static Uri UrlOf(WebApplication web, string path, bool isHttp2 = false) =>
        new(web.Urls.Single(url => url.StartsWith("https", StringComparison.Ordinal) == isHttp2) + path);

    public async ValueTask DisposeAsync()
    {
        Client.Dispose();
        _hold.Dispose();
        await Task.WhenAll(Entry.StopAsync(), Holder.StopAsync());
        await Entry.DisposeAsync();
        await Holder.DisposeAsync();
    }

    private static X509Certificate2 CreateCertificate()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 created = new CertificateRequest("CN=ada", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(created.Export(X509ContentType.Pkcs12), null);
    }
}
