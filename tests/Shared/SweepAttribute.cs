using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

[assembly: NodeGroups.Tests.ClassifyTests]

namespace NodeGroups.Tests;

/// <summary>Marks a test whose cases sweep over seeds, sizes or strategies. The first case is quick, the last one is
/// slow, and those in between are soaks.</summary>
/// <remarks>A case in between that has found a fault stays in the gate if you give it <c>Category = "Slow"</c>.</remarks>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SweepAttribute : Attribute
{
    /// <summary>Gets or sets whether the cases are different faults, and no repetitions. All but the first are slow
    /// then, and none is a soak.</summary>
    public bool HasDistinctCases { get; set; }

    /// <summary>Gets or sets whether the last case takes too long for the gate's budget, and so is a soak, too.</summary>
    public bool IsLastCostly { get; set; }
}

/// <summary>Gives <see cref="SweepAttribute"/> and <see cref="SoakAttribute"/> their effect. NUnit applies a method's
/// attributes before the method has its cases, and an assembly's when all are there.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class ClassifyTestsAttribute : Attribute, IApplyToTest
{
    public void ApplyToTest(Test test)
    {
        ClassifySweeps(test);
        SoakAttribute.RemoveUnwanted(test);
    }

    private static void ClassifySweeps(Test test)
    {
        if (test.Method?.GetCustomAttributes<SweepAttribute>(inherit: false) is not [SweepAttribute sweep])
        {
            foreach (Test inner in test.Tests.Cast<Test>())
            {
                ClassifySweeps(inner);
            }

            return;
        }

        ITest[] cases = [.. test.Tests.Where(static one => !one.Properties.ContainsKey(PropertyNames.Category))];
        foreach (ITest later in cases.Skip(1))
        {
            if (sweep.HasDistinctCases || (later == cases[^1] && !sweep.IsLastCostly))
            {
                later.Properties.Add(PropertyNames.Category, "Slow");
            }
            else
            {
                SoakAttribute.Mark(later);
            }
        }
    }
}
