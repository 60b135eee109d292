using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

[assembly: NodeGroups.Tests.SlowCasesOfSweeps]

namespace NodeGroups.Tests;

/// <summary>Marks a test whose cases sweep over seeds, sizes or strategies. One case runs with the quick tests, and the
/// others get the category Slow.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SweepAttribute : Attribute;

/// <summary>Gives <see cref="SweepAttribute"/> its effect. NUnit applies a method's attributes before the method has its
/// cases, and an assembly's when all are there.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class SlowCasesOfSweepsAttribute : Attribute, IApplyToTest
{
    public void ApplyToTest(Test test)
    {
        if (test.Method?.IsDefined<SweepAttribute>(inherit: false) == true)
        {
            foreach (ITest slow in test.Tests.Skip(1))
            {
                slow.Properties.Add(PropertyNames.Category, "Slow");
            }

            return;
        }

        foreach (Test inner in test.Tests.Cast<Test>())
        {
            ApplyToTest(inner);
        }
    }
}
