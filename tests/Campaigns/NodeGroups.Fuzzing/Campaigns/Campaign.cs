using System.Diagnostics;

namespace NodeGroups.Fuzzing;

/// <summary>Runs one decoder on damaged inputs. Those that take new branches, or cost more memory for their length
/// than all before, are damaged further.</summary>
internal sealed class Campaign
{
    /// <summary>The number of inputs after which the map of branches is examined, as that takes long.</summary>
    private const int BatchSize = 64;

    private const int FindingLimit = 10;
    private const int GrowthChecks = 500;

    private readonly Decoder _decoder;
    private readonly DecoderCheck _check;
    private readonly Mutator _mutator;
    private readonly Coverage _coverage = new();
    private readonly List<byte[]> _inputs;
    private readonly List<byte[]> _batch = new(BatchSize);
    private readonly List<Finding> _findings = [];
    private int _checkedGrowths;

    public Campaign(Decoder decoder, ulong seed)
    {
        _decoder = decoder;
        _check = new DecoderCheck(decoder);
        _mutator = new Mutator(seed);
        _inputs = [.. decoder.Samples];
        _coverage.Clear(learns: false);
        foreach (byte[] sample in decoder.Samples)
        {
            Run(sample);
        }

        SampleBranches = _coverage.Clear(learns: true);
    }

    public int SampleBranches { get; }

    public int Branches => _coverage.Count;

    public long Executions { get; private set; }

    /// <summary>Gets a number that rises as long as the decoder returns, also during the checks of growth.</summary>
    public long Progress => Executions + _checkedGrowths;

    /// <inheritdoc cref="DecoderCheck.Factor"/>
    public double Factor { get; private set; }

    /// <summary>Gets the input that is being read, for a watch over those that never end.</summary>
    public byte[] Current { get; private set; } = [];

    public IReadOnlyList<Finding> Findings => _findings;

    /// <summary>Runs until a limit is reached, then checks the growth of time.</summary>
    public void Run(long executions, TimeSpan time)
    {
        long start = Stopwatch.GetTimestamp();
        while (Executions < executions && _findings.Count < FindingLimit && Stopwatch.GetElapsedTime(start) < time)
        {
            RunBatch();
        }

        GrowthCheck growth = new(_decoder, _mutator);
        for (_checkedGrowths = 0; _checkedGrowths < GrowthChecks; _checkedGrowths++)
        {
            if (growth.Run(_inputs) is { } input)
            {
                _findings.Add(new Finding(GrowthCheck.Problem, input, 0));
                return;
            }
        }
    }

    private void RunBatch()
    {
        _batch.Clear();
        for (int i = 0; i < BatchSize; i++)
        {
            byte[] input = _mutator.Next(_inputs, _decoder.Seal);
            _batch.Add(input);
            Run(input);
            Executions++;
        }

        if (_coverage.Clear(learns: false) == 0)
        {
            return;
        }

        foreach (byte[] input in _batch)
        {
            _check.Run(input);
            if (_coverage.Clear(learns: true) > 0)
            {
                _inputs.Add(input);
            }
        }
    }

    private void Run(byte[] input)
    {
        Current = input;
        if (_check.Run(input) is { } problem)
        {
            if (_findings.All(known => known.Problem != problem))
            {
                input = Shorten(input, problem);
                _check.Run(input);
                _findings.Add(new Finding(problem, input, _check.Allocated));
            }

            return;
        }

        if (_check.Factor > Factor + 0.5)
        {
            _inputs.Add(input);
        }

        Factor = Math.Max(Factor, _check.Factor);
    }

    /// <summary>Removes what the problem does not need.</summary>
    private byte[] Shorten(byte[] input, string problem)
    {
        for (int size = input.Length / 2; size > 0; size /= 2)
        {
            for (int at = 0; at + size <= input.Length;)
            {
                byte[] shorter = [.. input.AsSpan(0, at), .. input.AsSpan(at + size)];
                _decoder.Seal?.Invoke(shorter);
                if (_check.Run(shorter) == problem)
                {
                    input = shorter;
                }
                else
                {
                    at += size;
                }
            }
        }

        return input;
    }
}
