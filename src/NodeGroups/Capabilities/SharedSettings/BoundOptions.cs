using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using NodeGroups.Runtime;

namespace NodeGroups.Values;

/// <summary>A failure found while validating shared settings: options that cannot be built, or an invalid feature
/// flag.</summary>
/// <param name="Type">The type of the options. For a flag, the service type that provides flag definitions.</param>
/// <param name="Name">The name of the options or flag; null if the options' services cannot be created.</param>
/// <param name="Reason">The text for the log.</param>
/// <param name="IsLocal">Whether a starting instance would not have this failure. It arises from an <c>IOptions</c>
/// value that this instance cached earlier.</param>
internal sealed record OptionsFailure(Type Type, string? Name, string Reason, bool IsLocal = false)
{
    /// <summary>Gets the exception from the application's code. Equality ignores it, because each validation throws a
    /// new object for the same failure.</summary>
    public Exception? Exception { get; init; }

    public bool Equals(OptionsFailure? other) =>
        other is not null && (Type, Name, Reason, IsLocal) == (other.Type, other.Name, other.Reason, other.IsLocal);

    public override int GetHashCode() => HashCode.Combine(Type, Name, Reason, IsLocal);
}

/// <summary>Finds and builds the application's options that are bound to the configuration, in order to validate shared
/// settings.</summary>
/// <remarks>
/// A reload validates only options whose <c>IOptionsMonitor</c> already exists. A starting instance has few monitors,
/// so it would accept a wrong value and fail on first use. This class therefore finds the options in the service
/// registrations.
/// </remarks>
internal sealed class BoundOptions(IServiceCollection registrations, IServiceProvider services)
{
    /// <summary>Gets the registered <c>IOptionsChangeTokenSource&lt;T&gt;</c> types. Binding a section registers such a
    /// type.</summary>
    public Type[] Sources => field ??=
    [
        .. registrations.Select(static registration => registration.ServiceType)
            .Where(static type => type.IsConstructedGenericType
                && type.GetGenericTypeDefinition() == typeof(IOptionsChangeTokenSource<>)
                && !type.GenericTypeArguments[0].IsValueType)
            .Distinct(),
    ];

    /// <summary>Returns the type of options that one of the <see cref="Sources"/> is for.</summary>
    public static Type TypeOf(Type source) => source.GenericTypeArguments[0];

    /// <summary>Binds and validates new instances of a source's options, on this thread.</summary>
    public List<OptionsFailure> FindFailures(Type source) =>
        services.GetRequiredService<ValidationOptionsBypass>().FindFailures(() => Build(source));

    private List<OptionsFailure> Build(Type source)
    {
        List<OptionsFailure> failures = [];
        Type type = TypeOf(source);
        Try(name: null, () =>
        {
            using IServiceScope scope = services.CreateScope();
            IOptionsSnapshot<object> snapshot = GetSnapshot(scope.ServiceProvider, type);
            foreach (string name in GetNames(scope.ServiceProvider, source))
            {
                Try(name, () => snapshot.Get(name));
            }
        });
        return failures;

        void Try(string? name, Action build)
        {
            try
            {
                build();
            }
            catch (Exception exception)
            {
                failures.Add(new OptionsFailure(type, name, ExceptionText.Describe(exception))
                {
                    // The stack trace of a validation failure does not show the validator, so it is omitted.
                    Exception = exception is OptionsValidationException ? null : exception,
                });
            }
        }
    }

    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Reference types share their generic code.")]
    [UnconditionalSuppressMessage("Trimming", "IL2071", Justification = "Readers of options keep their constructor.")]
    private static IOptionsSnapshot<object> GetSnapshot(IServiceProvider scope, Type type) =>
        (IOptionsSnapshot<object>)scope.GetRequiredService(typeof(IOptionsSnapshot<>).MakeGenericType(type));

    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Reference types share their generic code.")]
    private static IEnumerable<string> GetNames(IServiceProvider scope, Type source) => scope.GetServices(source)
        .Cast<IOptionsChangeTokenSource<object>>()
        .Select(static one => one.Name ?? Options.DefaultName)
        .Distinct();
}
