using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace NodeGroups;

/// <summary>Finds out from a getter's IL whether the property may show certain fields. That tells a computed property
/// from one over private state, so that an unrelated private field causes no round trips.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Trimming does not change which fields code reads.")]
internal static class GetterCode
{
    private const byte LoadFunction = 0x06;
    private const byte Call = 0x28;
    private const byte CallVirtual = 0x6F;
    private const byte LoadField = 0x7B;
    private const byte LoadFieldAddress = 0x7C;

    private const byte FieldToken = 0x04;
    private const byte MethodToken = 0x06;
    private const byte MemberToken = 0x0A;
    private const byte GenericMethodToken = 0x2B;

    /// <summary>Returns whether a member may read one of its object's fields, also through other methods of the
    /// object.</summary>
    /// <param name="member">A property or a field. For anything else, the result is true if there is a field.</param>
    /// <param name="owner">The object's type.</param>
    /// <param name="fields">The fields.</param>
    public static bool MayRead(ICustomAttributeProvider? member, Type owner, List<FieldInfo> fields) =>
        fields.Count > 0 && (member is not PropertyInfo { GetMethod: { } getter }
            || !RuntimeFeature.IsDynamicCodeSupported || MayRead(getter, owner, fields, []));

    private static bool MayRead(MethodBase method, Type owner, List<FieldInfo> fields, HashSet<MethodBase> seen)
    {
        if (!seen.Add(method))
        {
            return false;
        }

        // The code of an iterator or of an override is elsewhere.
        bool mayBeOverridden = method is { IsVirtual: true, IsFinal: false } && method.DeclaringType != owner;
        if (mayBeOverridden || method.IsDefined(typeof(StateMachineAttribute))
            || method.GetMethodBody()?.GetILAsByteArray() is not { } code)
        {
            return true;
        }

        // Each byte is tried as an opcode. An operand that looks like one can only add a needless check.
        for (int i = 0; i + sizeof(int) < code.Length; i++)
        {
            bool isUse = code[i] is LoadField or LoadFieldAddress or Call or CallVirtual or LoadFunction
                && code[i + sizeof(int)] is FieldToken or MethodToken or MemberToken or GenericMethodToken;
            switch (isUse ? Resolve(method, BinaryPrimitives.ReadInt32LittleEndian(code.AsSpan(i + 1))) : null)
            {
                case FieldInfo field when fields.Exists(field.HasSameMetadataDefinitionAs):
                case MethodInfo called when IsPartOf(called.DeclaringType, owner) && MayRead(called, owner, fields, seen):
                    return true;
            }
        }

        return false;
    }

    /// <summary>Returns whether a type is the owner, a base class of the application, or holds one of their
    /// lambdas.</summary>
    private static bool IsPartOf(Type? type, Type owner) => type is { IsInterface: false } && !TypeState.IsOfDotNet(type)
        && (type.IsAssignableFrom(owner) || type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false));

    private static MemberInfo? Resolve(MethodBase method, int token)
    {
        try
        {
            Type[]? ofMethod = method.IsGenericMethod ? method.GetGenericArguments() : null;
            return method.Module.ResolveMember(token, method.DeclaringType?.GenericTypeArguments, ofMethod);
        }
        catch (Exception exception) when (exception is ArgumentException or BadImageFormatException
            or TypeLoadException or MissingMemberException or IOException)
        {
            return null;
        }
    }
}
