using System.Reflection;
using System.Runtime.CompilerServices;
using System.Xml.Linq;

namespace NodeGroups.Conventions.Tests;

/// <summary>The core references no other project, and its two shells do not reference each other.</summary>
public sealed class DependencyArrowTests
{
    /// <summary>The assemblies that the pure core may use. A new one must do pure work: no clock, thread, file or
    /// socket, or the simulator could not repeat a run.</summary>
    private static readonly string[] PureAssemblies =
    [
        "System.Runtime", "System.Collections", "System.Collections.Immutable", "System.Linq", "System.Memory",
        "System.Runtime.InteropServices", "System.Runtime.Intrinsics", "System.Numerics.Vectors",
        "System.Security.Cryptography", // Only SHA-256, for chunks. Its random generator is banned.
        "System.Text.Json", // Only converters, so that names are text in any JSON.
        "System.ObjectModel", "System.ComponentModel.TypeConverter", // The same, for configurations.
    ];

    [TestCase("NodeGroups.Protocol")]
    [TestCase("NodeGroups", "NodeGroups.Protocol")]
    [TestCase("NodeGroups.Simulation", "NodeGroups.Protocol")]
    [TestCase("NodeGroups.AspNetCore", "NodeGroups")]
    [TestCase("NodeGroups.Testing", "NodeGroups")]
    [TestCase("NodeGroups.Tool", "NodeGroups")]
    public void Project_should_reference_only_what_the_arrow_allows(string project, params string[] allowed)
    {
        XDocument file = XDocument.Load(Repository.Full($"src/{project}/{project}.csproj"));
        IEnumerable<string> references = file.Descendants("ProjectReference")
            .Select(reference => reference.Attribute("Include")!.Value.Replace('\\', '/'))
            .Select(path => Path.GetFileNameWithoutExtension(path)!);

        Assert.That(references, Is.EquivalentTo(allowed));
    }

    [Test]
    public void Integrations_should_use_only_their_framework_and_the_public_library()
    {
        IEnumerable<string> friends = Packages.Core.GetCustomAttributes<InternalsVisibleToAttribute>()
            .Select(friend => friend.AssemblyName);
        foreach (Integration integration in Packages.Integrations)
        {
            Project_should_reference_only_what_the_arrow_allows(integration.Name, "NodeGroups");
            Assert.That(PackagesOf(integration.Project), Is.EquivalentTo(integration.Dependencies));
            Assert.That(friends, Does.Not.Contain(integration.Name));
        }
    }

    [Test]
    public void Core_should_be_built_on_pure_assemblies_only()
    {
        Assert.That(References(Packages.Protocol), Is.SubsetOf(PureAssemblies));
    }

    [Test]
    public void Shells_should_not_know_each_other()
    {
        using (Assert.EnterMultipleScope())
        {
            Assert.That(References(Packages.Core), Does.Not.Contain("NodeGroups.Simulation"));
            Assert.That(References(Packages.Simulation), Does.Not.Contain("NodeGroups"));
        }
    }

    [Test]
    public void Simulation_should_have_no_sockets_and_no_timers()
    {
        string[] forbidden = ["System.Net.Sockets", "System.Net.Primitives", "System.Threading.Timer"];

        Assert.That(References(Packages.Simulation).Intersect(forbidden), Is.Empty);
    }

    [Test]
    public void Shipped_packages_should_depend_on_the_agreed_packages_only()
    {
        string[] agreed =
        [
            "Microsoft.Extensions.DependencyInjection.Abstractions", "Microsoft.Extensions.Logging.Abstractions",
            "Microsoft.Extensions.Hosting.Abstractions", // So that a host starts the node before all services.
            "Microsoft.Extensions.Configuration", // Flags merge by id only among providers of its base class.
            "System.Text.Json", "Microsoft.CodeAnalysis.BannedApiAnalyzers",
        ];
        const string Testing = "src/NodeGroups.Testing/NodeGroups.Testing.csproj";
        const string Tool = "src/NodeGroups.Tool/NodeGroups.Tool.csproj";
        IEnumerable<string> others = Repository.Files(["src"], ".csproj", ".props")
            .Except([Testing, Tool, .. Packages.Integrations.Select(one => one.Project)]);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(others.SelectMany(PackagesOf).Distinct(), Is.SubsetOf(agreed));
            Assert.That(
                PackagesOf(Testing),
                Is.EqualTo(["Microsoft.Extensions.Caching.Memory", "Microsoft.Extensions.Hosting"]),
                "It builds generic hosts, and sets the clock of their caches.");
            Assert.That(PackagesOf(Tool), Is.EqualTo(["System.CommandLine"]), "No application gets what the CLI depends on.");
        }
    }

    private static IEnumerable<string> PackagesOf(string path) =>
        XDocument.Load(Repository.Full(path)).Descendants("PackageReference")
            .Select(reference => reference.Attribute("Include")!.Value);

    private static IEnumerable<string> References(Assembly assembly) =>
        assembly.GetReferencedAssemblies().Select(name => name.Name!);
}
