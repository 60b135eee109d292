using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Caching.Hybrid;

namespace NodeGroups.Caching;

/// <summary>Generates a subclass of <see cref="ClusterHybridCache"/> at run time, to override the
/// <c>GetOrCreateAsync</c> overload whose factory takes a <c>HybridCacheEntryContext</c>.</summary>
/// <remarks>The overload exists from HybridCache 11 on, and compiling against that version would force it on every
/// application. Native AOT programs cannot generate the subclass. They get HybridCache's default implementation, which
/// does not copy L2 hits into memory.</remarks>
internal static class ContextOverload
{
    private const string AssemblyName = "NodeGroups.HybridCache.ContextOverload";
    private const string ContextName = "Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryContext";

    private static readonly ConstructorInfo? s_constructor = RuntimeFeature.IsDynamicCodeSupported ? Derive() : null;

    public static ClusterHybridCache CreateCache(InnerCache inner, string name, CacheContext context) =>
        (ClusterHybridCache?)s_constructor?.Invoke([inner, name, context]) ?? new ClusterHybridCache(inner, name, context);

    /// <returns>The constructor of the derived class; null if HybridCache has no such overload.</returns>
    [RequiresDynamicCode("It makes a class.")]
    [UnconditionalSuppressMessage("Trimming", "IL2060", Justification = "No type parameter has a constraint.")]
    private static ConstructorInfo? Derive()
    {
        if (Array.Find(typeof(HybridCache).GetMethods(), method => ContextOf(method) is not null) is not { } overload)
        {
            return null;
        }

        TypeBuilder type = AssemblyBuilder
            .DefineDynamicAssembly(new AssemblyName(AssemblyName), AssemblyBuilderAccess.RunAndCollect)
            .DefineDynamicModule(AssemblyName)
            .DefineType(nameof(ClusterHybridCache), TypeAttributes.Sealed, typeof(ClusterHybridCache));

        MethodInfo body = typeof(ClusterHybridCache).GetMethod(nameof(ClusterHybridCache.GetOrCreateWithContextAsync))!;
        Override(
            type, overload, firstArgument: 0, (state, value) => body.MakeGenericMethod(state, ContextOf(overload)!, value));

        // Its first parameter becomes the target of the call.
        MethodInfo forward = typeof(ClusterHybridCache).GetMethod(nameof(ClusterHybridCache.ForwardWithContextAsync))!;
        Override(type, forward, firstArgument: 1, (state, value) => overload.MakeGenericMethod(state, value));

        ConstructorInfo inherited = typeof(ClusterHybridCache).GetConstructors()[0];
        ILGenerator code =
            type.DefineConstructor(
                MethodAttributes.Public, CallingConventions.HasThis, TypesOf(inherited)).GetILGenerator();
        LoadArguments(code, inherited, first: 0);
        code.Emit(OpCodes.Call, inherited);
        code.Emit(OpCodes.Ret);
        return type.CreateType().GetConstructors()[0];
    }

    /// <returns>The type of the entry context; null for any other method than the overload.</returns>
    private static Type? ContextOf(MethodInfo method) =>
        method is { Name: nameof(HybridCache.GetOrCreateAsync), IsVirtual: true }
        && TypesOf(method) is [var key, _, { GenericTypeArguments: [_, { FullName: ContextName } context, _, _] }, _, _, _]
        && key == typeof(string)
            ? context
            : null;

    private static void Override(
        TypeBuilder type, MethodInfo method, int firstArgument, Func<Type, Type, MethodInfo> target)
    {
        MethodBuilder builder = type.DefineMethod(
            method.Name,
            MethodAttributes.Public | MethodAttributes.Virtual | MethodAttributes.HideBySig,
            method.ReturnType,
            TypesOf(method));
        GenericTypeParameterBuilder[] generic = builder.DefineGenericParameters("TState", "T");
        ILGenerator code = builder.GetILGenerator();
        LoadArguments(code, method, firstArgument);
        code.Emit(OpCodes.Callvirt, target(generic[0], generic[1]));
        code.Emit(OpCodes.Ret);
    }

    private static void LoadArguments(ILGenerator code, MethodBase method, int first)
    {
        for (int argument = first; argument <= method.GetParameters().Length; argument++)
        {
            code.Emit(OpCodes.Ldarg_S, (byte)argument);
        }
    }

    private static Type[] TypesOf(MethodBase method) =>
        Array.ConvertAll(method.GetParameters(), static parameter => parameter.ParameterType);
}
