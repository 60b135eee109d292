using System.Globalization;

namespace NodeGroups.DeployedApp;

/// <summary>Stands for the application's database: a folder with a number for each instance.</summary>
internal sealed class Database(IConfiguration configuration, INode node)
{
    private readonly string _folder =
        configuration["Database"] ?? throw new ArgumentException("--Database is missing.");

    public IEnumerable<string> Keys =>
        Directory.GetFiles(_folder, "*.row").Select(file => Path.GetFileNameWithoutExtension(file));

    /// <summary>Gets whether the trial has made this instance's job fail.</summary>
    public bool IsSick => File.Exists(Path.Combine(_folder, $"{node.Name}.sick"));

    public int Read(string key) =>
        int.Parse(File.ReadAllText(Path.Combine(_folder, $"{key}.row")), CultureInfo.InvariantCulture);

    public void Write(string key, int number)
    {
        string file = Path.Combine(_folder, key);
        File.WriteAllText(file, $"{number}");
        File.Move(file, $"{file}.row", overwrite: true);
    }
}
