using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace NodeGroups.Tests;

/// <summary>Marks a test that repeats a promise with further seeds, sizes or strategies. It runs only if the filter
/// names its category, or <c>NODEGROUPS_SOAK</c> is 1. See <c>tests/Directory.Build.props</c>.</summary>
/// <remarks>A single case becomes one with <c>Category = SoakAttribute.Categories</c>.</remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SoakAttribute : NUnitAttribute, IApplyToTest
{
    public const string Category = "Soak";

    /// <summary>A soak is also slow, so that it is never among the quick tests.</summary>
    public const string Categories = $"Slow,{Category}";

    public static void Mark(ITest test)
    {
        foreach (string category in Categories.Split(','))
        {
            test.Properties.Add(PropertyNames.Category, category);
        }
    }

    /// <summary>Removes the soaks from a tree of tests, unless they are wanted.</summary>
    public static void RemoveUnwanted(ITest suite)
    {
        if (Environment.GetEnvironmentVariable("NODEGROUPS_SOAK") == "1")
        {
            return;
        }

        foreach (ITest test in suite.Tests.ToArray())
        {
            bool hadChildren = test.HasChildren;
            RemoveUnwanted(test);
            if (test.Properties[PropertyNames.Category].Contains(Category) || (hadChildren && !test.HasChildren))
            {
                suite.Tests.Remove(test);
            }
        }
    }

    public void ApplyToTest(Test test) => Mark(test);
}
