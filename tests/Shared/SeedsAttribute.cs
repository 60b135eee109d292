using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;
using NUnit.Framework.Internal.Builders;

namespace NodeGroups.Tests;

/// <summary>Marks a test that loops over the seeds which <see cref="Of"/> returns. Each of its cases runs only the first
/// seed, and gets a soak that runs all.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SeedsAttribute : NUnitAttribute, ITestBuilder
{
    private const string SoakSuffix = "_with_all_seeds";

    /// <summary>Returns those of a test's seeds that the running case is to try.</summary>
    public static int[] Of(IEnumerable<int> seeds)
    {
        Test test = TestExecutionContext.CurrentContext.CurrentTest;
        if (test.Method?.IsDefined<SeedsAttribute>(inherit: false) != true)
        {
            throw new InvalidOperationException($"{test.Name} needs [Seeds], or its further seeds would never run.");
        }

        return test.Name.Contains(SoakSuffix, StringComparison.Ordinal) ? [.. seeds] : [seeds.First()];
    }

    public IEnumerable<TestMethod> BuildFrom(IMethodInfo method, Test? suite)
    {
        List<TestMethod> soaks = [.. BuildCases(method, suite)];
        foreach (TestMethod soak in soaks)
        {
            int arguments = soak.Name.IndexOf('(', StringComparison.Ordinal);
            string name = soak.Name.Insert(arguments < 0 ? soak.Name.Length : arguments, SoakSuffix);
            soak.FullName = soak.FullName[..^soak.Name.Length] + name;
            soak.Name = name;
            SoakAttribute.Mark(soak);
        }

        // NUnit builds the case of a method without parameters only if no attribute has built one.
        return method.GetParameters().Length == 0 ? [.. BuildCases(method, suite), .. soaks] : soaks;
    }

    private static IEnumerable<TestMethod> BuildCases(IMethodInfo method, Test? suite)
    {
        if (method.GetParameters().Length == 0)
        {
            return [new NUnitTestCaseBuilder().BuildTestMethod(method, suite, null)];
        }

        return method.GetCustomAttributes<ITestBuilder>(inherit: false)
            .Where(static builder => builder is not SeedsAttribute)
            .Append(new CombinatorialAttribute())
            .SelectMany(builder => builder.BuildFrom(method, suite));
    }
}
