namespace NodeGroups.Deployment.Tests;

/// <summary>The sample's unit for systemd, read as far as the sample uses the format.</summary>
internal static class SystemdUnit
{
    private static readonly string[] s_lines = Repository.ReadLines($"{Sample.Folder}/orders@.service");

    /// <summary>Gets the instances that the commands of the README enable.</summary>
    public static string[] Instances { get; } =
    [
        .. from line in Repository.ReadLines($"{Sample.Folder}/README.md")
           where line.Contains("systemctl enable", StringComparison.Ordinal)
           from unit in line.Split(" orders@").Skip(1)
           select unit,
    ];

    /// <summary>Returns all values of a setting.</summary>
    public static IEnumerable<string> Find(string setting) =>
        s_lines.Select(line => line.Split('=', 2)).Where(parts => parts[0] == setting).Select(parts => parts[1]);

    /// <summary>Returns the variables of an instance, with one folder for both its state and its credentials.</summary>
    public static IEnumerable<(string Name, string Value)> GetEnvironment(string instance, string folder) =>
        from variable in Find("Environment")
        let parts = variable.Split('=', 2)
        select (parts[0], parts[1]
            .Replace("%i", instance, StringComparison.Ordinal)
            .Replace("%S", folder, StringComparison.Ordinal)
            .Replace("%d", folder, StringComparison.Ordinal));
}
