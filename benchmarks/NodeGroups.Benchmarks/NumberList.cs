using System.CommandLine;
using NodeGroups.Harness;

namespace NodeGroups.Benchmarks;

/// <summary>Numbers that the help shows as they are typed. It would show an array as 1|64.</summary>
internal sealed record NumberList(int[] Values)
{
    public static Option<NumberList> CreateOption(
        string name, string description, int[] defaults, int minimum, int maximum)
    {
        Option<NumberList> option = Declare.Parsed(
            name,
            $"{description} Give whole numbers from {minimum} to {maximum}, separated by commas, or 'none'.",
            text => new NumberList(text == "none"
                ? []
                : [.. text.Split(',').Select(part => Declare.ParseNumber(name, part, minimum, maximum))]));
        option.DefaultValueFactory = _ => new NumberList(defaults);
        return option;
    }

    public override string ToString() => string.Join(',', Values);
}
