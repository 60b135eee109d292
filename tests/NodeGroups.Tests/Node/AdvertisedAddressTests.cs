using System.Net;
using NodeGroups.Transport;

namespace NodeGroups.Tests;

/// <summary>What a node advertises that listens at all interfaces.</summary>
internal sealed class AdvertisedAddressTests
{
    [TestCase("0.0.0.0", "10.0.0.5", "10.0.0.5")]
    [TestCase("0.0.0.0", "10.0.0.5 fd00::5", "10.0.0.5")]
    [TestCase("::", "10.0.0.5 10.0.0.6 fd00::5", "fd00::5")]
    [TestCase("::0:0", "10.0.0.5", "10.0.0.5")]
    [TestCase("10.0.0.5", "10.0.0.5", null)]
    public void Only_address_of_its_kind_should_be_advertised(string listen, string machine, string? expected) =>
        Assert.That(
            Choose(listen, machine), Is.EqualTo(expected is null ? (NodeAddress?)null : new(expected, 7400)));

    [TestCase("0.0.0.0", "10.0.0.5 10.0.0.6", "Listen uses the wildcard address 0.0.0.0,",
        "several addresses: 10.0.0.5, 10.0.0.6.")]
    [TestCase("::", "fd00::5 fd00::6", "Listen uses the wildcard address ::,", "several addresses: fd00::5, fd00::6.")]
    [TestCase("0.0.0.0", "fd00::5", "Listen uses the wildcard address 0.0.0.0,",
        "no address that other nodes can reach.")]
    [TestCase("::", "", "Listen uses the wildcard address ::,", "no address that other nodes can reach.")]
    public void Start_should_stop_when_the_address_is_not_certain(
        string listen, string machine, string problem, string reason) =>
        Assert.That(
            () => Choose(listen, machine),
            Throws.TypeOf<NodeOptionsException>().With.Message.Contains(problem)
                .And.Message.Contains($"{reason} Set Advertise"));

    [Test]
    public void Address_of_loopback_or_of_one_link_should_not_be_found() => Assert.That(
        MachineAddresses.Find(),
        Has.None.Matches<IPAddress>(ip => IPAddress.IsLoopback(ip) || ip.IsIPv6LinkLocal));

    private static NodeAddress? Choose(string listen, string machine) => AdvertisedAddress.Choose(
        new NodeAddress(listen, 7400),
        () => [.. machine.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(IPAddress.Parse)]);
}
