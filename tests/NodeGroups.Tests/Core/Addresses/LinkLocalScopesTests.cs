using System.Net;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class LinkLocalScopesTests
{
    [TestCase("fe80::1", 0, "fe80::1%2 fe80::1%5")]
    [TestCase("fe80::1", 5, "fe80::1%5 fe80::1%2")]
    [TestCase("fe80::1%7", 0, "fe80::1%7 fe80::1%2 fe80::1%5")]
    [TestCase("fe80::1%2", 5, "fe80::1%5 fe80::1%2")]
    [TestCase("2001:db8::1", 5, "2001:db8::1")]
    [TestCase("10.0.0.1", 5, "10.0.0.1")]
    public void Link_local_address_should_be_tried_in_the_zones_of_this_machine(string address, long own, string tried)
    {
        IPAddress[] spread = LinkLocalScopes.Expand([IPAddress.Parse(address)], own, [2, 5]);
        Assert.That(string.Join(' ', spread.Select(one => one.ToString())), Is.EqualTo(tried));
    }
}
