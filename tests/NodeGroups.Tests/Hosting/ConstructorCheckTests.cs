using Microsoft.Extensions.DependencyInjection;

namespace NodeGroups.Tests;

/// <summary>A wrong "no" creates a service on an instance that does not own it. A wrong "yes" lets a host start whose
/// service can never run.</summary>
internal sealed class ConstructorCheckTests
{
    [TestCase(typeof(Needs<Present>), ExpectedResult = true)]
    [TestCase(typeof(Needs<Missing>), ExpectedResult = false)]
    [TestCase(typeof(Needs<Needs<Missing>>), ExpectedResult = false)]
    [TestCase(typeof(Needs<IServiceProvider>), ExpectedResult = true)]
    [TestCase(typeof(Needs<string>), ExpectedResult = true)]
    [TestCase(typeof(Needs<Keyed>), ExpectedResult = false)]
    [TestCase(typeof(NeedsKeyed<Keyed>), ExpectedResult = true)]
    [TestCase(typeof(NeedsKeyed<Present>), ExpectedResult = false)]
    [TestCase(typeof(HasDefault), ExpectedResult = true)]
    [TestCase(typeof(NeedsItself), ExpectedResult = false)]
    public bool Check_should_find_what_is_missing_without_running_a_factory(Type type)
    {
        IServiceCollection services = new ServiceCollection()
            .AddSingleton<Present>()
            .AddSingleton<Needs<Missing>>()
            .AddSingleton<NeedsItself>()
            .AddSingleton<string>(static _ => throw new InvalidOperationException("The factory has run."))
            .AddKeyedSingleton<Keyed>("key");
        using ServiceProvider provider = services.BuildServiceProvider();

        return new ConstructorCheck(services, provider).CanCreate(type);
    }

    internal sealed record Present;

    internal sealed record Missing;

    internal sealed record Keyed;

    internal sealed record Needs<T>(T Service);

    internal sealed record NeedsKeyed<T>([FromKeyedServices("key")] T Service);

    internal sealed record HasDefault(Missing? Service = null);

    internal sealed record NeedsItself(Present First, NeedsItself Second);
}
