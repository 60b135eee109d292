namespace NodeGroups.Protocol;

/// <summary>Checks the characters of short texts, such as names and hosts.</summary>
/// <remarks>
/// The vectorized code of <see cref="System.Buffers.SearchValues"/> must be JIT-compiled in every process, which takes
/// longer than these simple loops ever run.
/// </remarks>
internal static class AsciiText
{
    /// <summary>
    /// Returns whether each character is an ASCII letter, a digit or one of <paramref name="others"/>.
    /// </summary>
    public static bool HasOnlyLettersDigitsAnd(ReadOnlySpan<char> text, string others)
    {
        foreach (char c in text)
        {
            if (!char.IsAsciiLetterOrDigit(c) && !others.Contains(c))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns whether each character is an ASCII digit or a dot.</summary>
    public static bool HasOnlyDigitsAndDots(ReadOnlySpan<char> text)
    {
        foreach (char c in text)
        {
            if (!char.IsAsciiDigit(c) && c != '.')
            {
                return false;
            }
        }

        return true;
    }
}
