namespace NodeGroups.Fuzzing;

/// <summary>Runs a decoder and checks its promises: no exception but those that its callers handle, and memory within
/// the bound. Not thread-safe.</summary>
internal sealed class DecoderCheck(Decoder decoder)
{
    /// <summary>What any input may allocate, however short it is.</summary>
    private const int BaseBytes = 4096;

    /// <summary>What exceptions may allocate in addition: stack traces do not depend on the input.</summary>
    private const int ExceptionBytes = 8192;

    /// <summary>The runtime allocates at the first use of some code, and only then.</summary>
    private const int Repetitions = 3;

    [ThreadStatic]
    private static int s_exceptions;

    static DecoderCheck() => AppDomain.CurrentDomain.FirstChanceException += static (_, _) => s_exceptions++;

    /// <summary>Gets the bytes that the last input allocated.</summary>
    public long Allocated { get; private set; }

    /// <summary>Gets how many bytes each byte of the last input allocated, beyond what any input may.</summary>
    public double Factor { get; private set; }

    /// <summary>Gets whether the last input was valid.</summary>
    public bool IsValid { get; private set; }

    /// <summary>Reads an input.</summary>
    /// <returns>The broken promise; null if none is.</returns>
    public string? Run(byte[] input)
    {
        for (int i = 0; i < Repetitions; i++)
        {
            s_exceptions = 0;
            if (ReadOnce(input) is { } exception)
            {
                return $"throws {exception.GetType().Name} {exception.StackTrace?.Split('\n')[0].Trim()}";
            }

            long free = BaseBytes + (s_exceptions > 0 ? ExceptionBytes : 0);
            Factor = (double)Math.Max(0, Allocated - free) / Math.Max(1, input.Length);
            if (Factor <= decoder.Factor(input))
            {
                return null;
            }
        }

        return s_exceptions > 0 ? "allocates too much for an invalid input" : "allocates too much";
    }

    /// <summary>Returns the exception that no caller handles, or null.</summary>
    private Exception? ReadOnce(byte[] input)
    {
        Exception? thrown = null;
        IsValid = false;
        Func<bool> read = decoder.Open(input);
        long before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            IsValid = read();
        }
        catch (Exception exception)
        {
            thrown = exception;
        }

        Allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        return thrown is null || decoder.Handled.Any(type => type.IsInstanceOfType(thrown)) ? null : thrown;
    }
}
