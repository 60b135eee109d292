// Makes a program of a test project, for Wine, where the runner of "dotnet test" does not start.
// Its argument is a file with a filter in NUnit's XML.
using NUnit.Framework.Api;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

// NUnit replaces the console's writer while tests run.
TextWriter output = Console.Out;
NUnitTestAssemblyRunner runner = new(new DefaultTestAssemblyBuilder());
runner.Load(typeof(ResultPrinter).Assembly, new Dictionary<string, object>());
ResultPrinter printer = new(output);
ITestResult all = runner.Run(printer, TestFilter.FromXml(File.ReadAllText(args[0])));

// A failed stage shows only the end of its log.
printer.RepeatFailures(all);
output.WriteLine($"{all.PassCount} passed, {all.FailCount} failed, {all.SkipCount} skipped");
return all is { PassCount: > 0, ResultState.Status: not TestStatus.Failed } ? 0 : 1;

internal sealed class ResultPrinter(TextWriter output) : ITestListener
{
    public void RepeatFailures(ITestResult suite)
    {
        foreach (ITestResult failed in suite.Children.Where(static one => one.ResultState.Status == TestStatus.Failed))
        {
            TestFinished(failed);
            RepeatFailures(failed);
        }
    }

    public void TestFinished(ITestResult result)
    {
        if (!result.Test.IsSuite)
        {
            output.WriteLine($"{result.ResultState.Status} {result.FullName} [{result.Duration:F0} s] {result.Message}");
            if (result.ResultState.Status == TestStatus.Failed)
            {
                output.WriteLine(result.StackTrace);
            }
        }
    }

    public void TestStarted(ITest test)
    {
    }

    public void TestOutput(TestOutput output)
    {
    }

    public void SendMessage(TestMessage message)
    {
    }
}
