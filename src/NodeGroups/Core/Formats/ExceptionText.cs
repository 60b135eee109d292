using NodeGroups.Protocol;

namespace NodeGroups.Runtime;

/// <summary>Describes exceptions and types in one line for other nodes, status and logs.</summary>
internal static class ExceptionText
{
    /// <summary>Returns the exception's type name and message, never its stack trace.</summary>
    /// <remarks>If the <c>Message</c> of the exception throws, this is the type name alone. The text has at most
    /// <see cref="ProtocolLimits.ErrorTextBytes"/> characters.</remarks>
    public static string Describe(Exception exception)
    {
        string name = NameOf(exception.GetType());
        string? message;
        try
        {
            message = exception.Message;
        }
        catch (Exception)
        {
            return name;
        }

        return string.IsNullOrEmpty(message) ? name : Truncate($"{name}: {message}");
    }

    /// <summary>Returns a type's name with its arguments: <c>List&lt;Int32&gt;</c>, not <c>List`1</c>.</summary>
    public static string NameOf(Type type)
    {
        int mark = type.Name.IndexOf('`', StringComparison.Ordinal);
        return mark < 0 || !type.IsGenericType
            ? type.Name
            : $"{type.Name[..mark]}<{string.Join(", ", type.GetGenericArguments().Select(NameOf))}>";
    }

    private static string Truncate(string text)
    {
        const int limit = ProtocolLimits.ErrorTextBytes;
        return text.Length <= limit ? text : text[..(char.IsHighSurrogate(text[limit - 1]) ? limit - 1 : limit)];
    }
}
