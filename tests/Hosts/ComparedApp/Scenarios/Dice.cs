using System.Security.Cryptography;

namespace NodeGroups.ComparedApp;

/// <summary>The random choices of one scenario. They are independent of the cluster's, which can thus vary
/// alone.</summary>
/// <remarks>The seed is hashed, because the first numbers of <see cref="Random"/> are similar for similar
/// seeds.</remarks>
internal sealed class Dice(int seed)
{
    private readonly Random _random = new(BitConverter.ToInt32(SHA256.HashData(BitConverter.GetBytes(seed))));

    public int Below(int limit) => _random.Next(limit);

    public bool OneIn(int cases) => Below(cases) == 0;

    public T Choose<T>(params T[] choices) => choices[Below(choices.Length)];

    public double Between(double low, double high) => low + ((high - low) * _random.NextDouble());

    /// <summary>Draws a number so that each order of magnitude is as likely.</summary>
    public double Logarithmic(double from, double to) => from * Math.Pow(to / from, _random.NextDouble());

    /// <summary>Takes the demanding end in half of the draws. Most regressions need several such ends at
    /// once.</summary>
    public double Demanding(double easy, double hard) => OneIn(2) ? hard : Logarithmic(easy, hard);
}
