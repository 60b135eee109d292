using NodeGroups.Protocol;

namespace NodeGroups.Tests.Identity;

/// <summary>The weights are a contract between versions. Never change the expected values.</summary>
public sealed class OwnerHashTests
{
    [TestCase("order-17", "10.0.0.5", 7400, 0xB069E6ADB0CE26C0UL)]
    [TestCase("order-17", "10.0.0.5", 7401, 0xC7C3B6D2F6A3E359UL)]
    [TestCase("Order-17", "10.0.0.5", 7400, 0x6FCF6259E8D31224UL)]
    [TestCase("", "node-1.example", 1, 0xDADD7AC7E0A7460EUL)]
    [TestCase("größe-€-😀", "::1", 65535, 0x525DC8D7A8D6899EUL)]
    [TestCase("order-17", "fe80::1", 7400, 0xB604AC727C1F05FCUL)]
    [TestCase("order-17", "fe80::1%eth0", 7400, 0xB604AC727C1F05FCUL)]
    public void Weight_should_be_that_of_every_version(string key, string host, int port, ulong weight) =>
        Assert.That(OwnerHash.Weigh(OwnerHash.Of(key), new NodeAddress(host, port)), Is.EqualTo(weight));
}
