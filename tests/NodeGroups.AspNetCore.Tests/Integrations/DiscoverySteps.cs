using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.ServiceDiscovery;
using NodeGroups.Testing;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>The steps that tests of service discovery share.</summary>
internal static class DiscoverySteps
{
    public const string Catalog = "http://catalog";

    public static Task<TestHost> OfferAsync(TestCluster cluster, string name, string scheme = "http") =>
        cluster.StartAsync(name, host => host.Services.AddNodeGroupsServiceEndpoint("Catalog", $"{scheme}://{name}"));

    public static Task<TestHost> StartCallerAsync(TestCluster cluster) =>
        cluster.StartAsync("caller", static host => host.Services.AddServiceDiscovery().AddNodeGroupsServiceEndpointProvider());

    public static async Task<string> ResolveAsync(TestHost caller, string address) => string.Join(
        ' ', (await caller.Get<ServiceEndpointResolver>().GetEndpointsAsync(address, default)).Endpoints.Select(static one => $"{one.EndPoint}").Order());

    /// <summary>Creates a self-signed certificate for the host <c>catalog</c>.</summary>
    public static X509Certificate2 CreateCertificate()
    {
        using ECDsa key = ECDsa.Create();
        using X509Certificate2 created = new CertificateRequest("CN=catalog", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        return X509CertificateLoader.LoadPkcs12(created.Export(X509ContentType.Pkcs12), password: null);
    }
}
