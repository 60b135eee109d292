using System.Diagnostics;
using NodeGroups.Harness;

namespace NodeGroups.Trials;

/// <summary>One process of a recipe, and what it has logged.</summary>
internal sealed class RecipeInstance : IAsyncDisposable
{
    private readonly RunningProgram _program;

    /// <param name="number">Its place in the cluster, which an instance that returns takes again.</param>
    /// <param name="name">The name of its node.</param>
    /// <param name="start">The program, with the <see cref="LogArguments"/>.</param>
    public RecipeInstance(int number, string name, ProcessStartInfo start)
    {
        Number = number;
        Name = name;
        _program = new RunningProgram(start);
    }

    /// <summary>Gets the arguments that make a host log each event as one line, which begins with its time.</summary>
    public static string[] LogArguments { get; } =
    [
        "--Logging:LogLevel:Default=Information",
        "--Logging:LogLevel:Microsoft.AspNetCore=Warning",
        "--Logging:Console:FormatterName=simple",
        "--Logging:Console:FormatterOptions:SingleLine=true",
        "--Logging:Console:FormatterOptions:ColorBehavior=Disabled",
        "--Logging:Console:FormatterOptions:TimestampFormat=yyyy-MM-ddTHH:mm:ss.ffffffzzz' '",
    ];

    public int Number { get; }

    public string Name { get; }

    public IEnumerable<string> Log => _program.Lines;

    /// <summary>Gets whether its host has started.</summary>
    public bool HasStarted => FindWordAfter("] Application ") == "started.";

    /// <summary>Gets the address of its node, once it has started.</summary>
    public string Address => FindWordAfter("Listening at ") ?? throw new IOException($"{Name} logged no address.");

    /// <summary>Gets the address of its web server, once it has started.</summary>
    public Uri Url => new(FindWordAfter("Now listening on: ") ?? throw new IOException($"{Name} logged no URL."));

    /// <summary>Gets when it was frozen; null if it never was.</summary>
    public DateTimeOffset? FrozenAt { get; private set; }

    /// <summary>Gets when it continued after that; null if it has not.</summary>
    public DateTimeOffset? ContinuedAt { get; private set; }

    /// <summary>Gets when it was killed or had stopped; null before.</summary>
    public DateTimeOffset? EndedAt { get; private set; }

    /// <summary>Gets whether it is neither frozen nor ended.</summary>
    public bool IsRunning => EndedAt is null && (FrozenAt is null || ContinuedAt is not null);

    /// <summary>Gets whether its process has ended by itself.</summary>
    public bool HasCrashed => EndedAt is null && _program.Process.HasExited;

    /// <summary>Returns a sentence about its crash. A fault of the runtime logs nothing, and shows only in the exit
    /// code.</summary>
    public string DescribeCrash() => $"{Name} has crashed with exit code {_program.Process.ExitCode}.";

    /// <exception cref="RecipeFailedException">It has ended before.</exception>
    public async Task WaitUntilStartedAsync(CancellationToken cancellationToken)
    {
        while (!HasStarted)
        {
            if (HasCrashed)
            {
                throw new RecipeFailedException($"{Name} ended before it was ready.");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(50), cancellationToken);
        }
    }

    public void Freeze()
    {
        _program.Freeze();
        FrozenAt = DateTimeOffset.UtcNow;
    }

    public void Continue()
    {
        ContinuedAt = DateTimeOffset.UtcNow;
        _program.Continue();
    }

    /// <inheritdoc cref="ProcessSignals.ThrottleAsync"/>
    public Task ThrottleAsync(Task until) => ProcessSignals.ThrottleAsync(_program.Process.Id, until);

    /// <summary>Sends SIGTERM, and waits for its end.</summary>
    /// <exception cref="RecipeFailedException">Its exit code is not 0.</exception>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        _program.Terminate();
        await WaitForEndAsync(cancellationToken);
    }

    /// <summary>Waits for its end.</summary>
    /// <exception cref="RecipeFailedException">Its exit code is not 0.</exception>
    public async Task WaitForEndAsync(CancellationToken cancellationToken)
    {
        int exitCode = await WaitForExitAsync(cancellationToken);
        if (exitCode != 0)
        {
            throw new RecipeFailedException($"{Name} stopped with exit code {exitCode}.");
        }
    }

    /// <summary>Waits for its end, and returns any exit code.</summary>
    public async Task<int> WaitForExitAsync(CancellationToken cancellationToken)
    {
        int exitCode = await _program.WaitForExitAsync(cancellationToken);
        EndedAt = DateTimeOffset.UtcNow;
        return exitCode;
    }

    /// <summary>Sends SIGKILL at once, and waits for its end.</summary>
    public Task KillAsync()
    {
        _program.Kill();
        EndedAt ??= DateTimeOffset.UtcNow;
        return _program.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _program.Dispose();
    }

    private string? FindWordAfter(string text) => Log
        .Select(line => line.Split(text, 2))
        .FirstOrDefault(parts => parts.Length == 2)?[1].Split(' ')[0];
}
