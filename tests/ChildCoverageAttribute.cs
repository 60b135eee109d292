using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using NUnit.Framework.Interfaces;

[assembly: NodeGroups.Tests.ChildCoverage]

namespace NodeGroups.Tests;

/// <summary>Credits a test with the mutants that its child processes reach, as every virtual run has one. It is compiled
/// only for <c>eng/mutate.sh</c>, and knows the class that this script's version of Stryker adds to a package.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class ChildCoverageAttribute : Attribute, ITestAction
{
    private const string CoverageFile = "STRYKER_COVERAGE_FILE";

    private static readonly string s_prefix = $"child-coverage-{Guid.NewGuid():N}";

    private Func<int, bool>? _reach;

    public ActionTargets Targets => ActionTargets.Test;

    public void BeforeTest(ITest test)
    {
        if (Environment.GetEnvironmentVariable(CoverageFile) is null)
        {
            return;
        }

        Type control = Assembly.Load(Environment.GetEnvironmentVariable("MutatedPackage")!).GetExportedTypes()
            .Single(static type => type.Name == "MutantControl");
        _reach = control.GetMethod("IsActive")!.CreateDelegate<Func<int, bool>>();

        // This process reads Stryker's variables first. Children get others, or Stryker would wait for them after their end.
        RuntimeHelpers.RunClassConstructor(control.TypeHandle);
        Environment.SetEnvironmentVariable("STRYKER_COVERAGE_EPOCH_FILE", null);
        Environment.SetEnvironmentVariable(CoverageFile, $"{s_prefix}.txt");
    }

    public void AfterTest(ITest test)
    {
        if (_reach is null)
        {
            return;
        }

        foreach (string file in Directory.GetFiles(Path.GetTempPath(), $"{s_prefix}*"))
        {
            foreach (string mutant in File.ReadAllText(file).Split([',', ';'], StringSplitOptions.RemoveEmptyEntries))
            {
                _reach(int.Parse(mutant, CultureInfo.InvariantCulture));
            }

            File.Delete(file);
        }
    }
}
