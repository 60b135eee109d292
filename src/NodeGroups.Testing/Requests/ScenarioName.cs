using System.Reflection;
using System.Runtime.CompilerServices;

namespace NodeGroups.Testing;

/// <summary>Identifies a test scenario's method, so that a child process can load it by reflection.</summary>
/// <param name="AssemblyPath">The file of its assembly.</param>
/// <param name="Type">The full name of its type.</param>
/// <param name="Method">The name of its method.</param>
internal sealed record ScenarioName(string AssemblyPath, string Type, string Method)
{
    private const BindingFlags AnyAccess = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <exception cref="ArgumentException">Another process could not run the scenario.</exception>
    public static ScenarioName Of(Delegate scenario)
    {
        MethodInfo method = scenario.Method;
        string[] captured = [.. FindCaptured(scenario.Target, method).Distinct()];
        if (captured.Length > 0)
        {
            throw new ArgumentException(
                $"The scenario runs in a separate process, so it cannot capture: {string.Join(", ", captured)}. "
                + "Make the scenario static, and pass values with the overload that takes an argument.",
                nameof(scenario));
        }

        if (!scenario.HasSingleTarget || method.IsGenericMethod || method.DeclaringType?.FullName is not { } type
            || method.Module.Assembly is not { IsDynamic: false, Location: { Length: > 0 } path })
        {
            throw new ArgumentException(
                "The scenario must be a single lambda or non-generic method, in an assembly that was loaded from a "
                + "file.",
                nameof(scenario));
        }

        return new ScenarioName(path, type, method.Name);
    }

    /// <summary>Loads the scenario.</summary>
    /// <param name="argument">Its argument as JSON; null for none.</param>
    /// <returns>A function that runs it with a cluster and a fresh copy of the argument.</returns>
    /// <exception cref="FormatException">There is no such scenario.</exception>
    public Func<TCluster, Task> Load<TCluster>(string? argument)
    {
        Type? type = File.Exists(AssemblyPath) ? Assembly.LoadFrom(AssemblyPath).GetType(Type) : null;
        MethodInfo[] methods =
        [
            .. (type?.GetMethods(AnyAccess | BindingFlags.Static | BindingFlags.Instance) ?? []).Where(one =>
                one.Name == Method && one.GetParameters() is { } parameters
                && parameters.Length == (argument is null ? 1 : 2) && parameters[0].ParameterType == typeof(TCluster)),
        ];
        if (methods is not [MethodInfo method])
        {
            throw new FormatException(methods.Length == 0
                ? $"There is no scenario {Type}.{Method} in {AssemblyPath}. If it has changed, run its test again."
                : $"Several scenarios have the name {Type}.{Method}. Give each scenario a unique name.");
        }

        object? target = method.IsStatic ? null : RuntimeHelpers.GetUninitializedObject(type!);
        return cluster => (Task)method.Invoke(
            target,
            BindingFlags.DoNotWrapExceptions,
            binder: null,
            argument is null
                ? [cluster]
                : [cluster, ScenarioArgument.Read(argument, method.GetParameters()[1].ParameterType)],
            culture: null)!;
    }

    /// <summary>Returns the names of the variables in a closure, or <c>this</c> for an object with state.</summary>
    private static IEnumerable<string> FindCaptured(object? target, MethodInfo method)
    {
        if (target is null)
        {
            return [];
        }

        Type type = target.GetType();
        if (!type.IsDefined(typeof(CompilerGeneratedAttribute)))
        {
            return type == method.DeclaringType && !FieldsOf(type).Any() ? [] : [$"this ({type.Name})"];
        }

        // The compiler's fields for "this" and for enclosing closures have names that no variable can have.
        return FieldsOf(type).SelectMany(field => field.Name switch
        {
            "<>4__this" => [$"this ({field.FieldType.Name})"],
            _ when field.Name.StartsWith("CS$<>", StringComparison.Ordinal) =>
                FindCaptured(field.GetValue(target), method),
            _ when field.Name.StartsWith("<>9", StringComparison.Ordinal) => [], // cached delegates
            _ => [field.Name],
        });
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : type.GetFields(AnyAccess | BindingFlags.Instance).Concat(FieldsOf(type.BaseType));
}
