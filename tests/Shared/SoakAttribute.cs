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

    /// <summary>A soak is also slow, so that a runner without our settings file leaves it out of the quick
    /// tests.</summary>
    public const string Categories = $"Slow,{Category}";

    public static void Mark(ITest test)
    {
        foreach (string category in Categories.Split(','))
        {
            test.Properties.Add(PropertyNames.Category, category);
        }
    }

    public void ApplyToTest(Test test) => Mark(test);
}
