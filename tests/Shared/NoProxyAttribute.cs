using System.Net;
using NUnit.Framework.Interfaces;

[assembly: NodeGroups.Tests.NoProxy]

namespace NodeGroups.Tests;

/// <summary>Lets tests reach their own servers on a machine with <c>http_proxy</c>. .NET would send even the requests for
/// loopback to that proxy.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class NoProxyAttribute : TestActionAttribute
{
    public override ActionTargets Targets => ActionTargets.Suite;

    public override void BeforeTest(ITest test) => HttpClient.DefaultProxy = new WebProxy();
}
