using System.Reflection;

namespace NodeGroups.Conventions.Tests;

/// <summary>A user finds everything under a few namespaces.</summary>
public sealed class NamespaceTests
{
    private static IEnumerable<TestCaseData> Cases =>
    [
        new TestCaseData(Packages.Protocol, new[] { "NodeGroups", "NodeGroups.Delivery", "NodeGroups.Protocol" }),
        new TestCaseData(
            Packages.Core,
            new[]
            {
                "NodeGroups", "NodeGroups.Channels", "NodeGroups.Delivery", "NodeGroups.Owners", "NodeGroups.Values",
            }),
        new TestCaseData(Packages.Simulation, new[] { "NodeGroups.Delivery", "NodeGroups.Simulation" }),
        new TestCaseData(Packages.AspNetCore, new[] { "NodeGroups", "NodeGroups.Caching", "NodeGroups.RateLimiting" }),
        new TestCaseData(Packages.Testing, new[] { "NodeGroups.Testing" }),
        .. Packages.Integrations.Select(one => new TestCaseData(one.Assembly, new[] { "NodeGroups", one.Namespace })),
    ];

    [TestCaseSource(nameof(Cases))]
    public void Public_types_should_be_in_the_documented_namespaces(Assembly assembly, string[] namespaces)
    {
        IEnumerable<string> elsewhere = assembly.GetExportedTypes()
            .Where(type => !namespaces.Contains(type.Namespace))
            .Select(type => type.FullName!);

        Assert.That(elsewhere, Is.Empty);
    }
}
