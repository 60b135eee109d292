using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Hosting;
using NodeGroups.Processes;
using NodeGroups.Tests.Processes;
using NodeGroups.Transport;
using static NodeGroups.Tests.Programs;

namespace NodeGroups.Tests;

/// <summary>The settings that name keys and certificates: empty ones, relative paths, and their side effects.</summary>
internal sealed class SecuritySettingTests
{
    private const string Files = "CertificateFile=c CertificateKeyFile=k AuthorityFile=a";

    private static readonly string s_key = ClusterSecurity.CreateKey();

    [TestCase("Key=KEY", "a cluster key", false)]
    [TestCase("Key=KEY KeyFile= AllowInsecurePeers=", "a cluster key", false)]
    [TestCase("Key=KEY AllowInsecurePeers=false", "a cluster key", false)]
    [TestCase("Key=KEY AllowInsecurePeers=true", "a cluster key", true)]
    [TestCase("KeyFile=k", "key file", false)]
    [TestCase("KeyFile=k Key= CertificateFile= CertificateKeyFile= AuthorityFile= PeerNames=", "key file", false)]
    [TestCase(Files, "certificate", false)]
    [TestCase($"{Files} Key= KeyFile= PeerNames=a,", "certificate", false)]
    public void Security_should_be_what_the_settings_say_and_no_more(string text, string source, bool allowsInsecure)
    {
        string[] lines = text.Replace("KEY", s_key, StringComparison.Ordinal).Split(' ');
        Dictionary<string, string> environment = Variables([.. lines.Select(line => $"NodeGroups__Security__{line}")]);
        NodeOptions[] all =
        [
            Application([], services => services.AddNodeGroups(Section([.. lines.Select(one => $"Security:{one}")]))),
            Application(environment),
            Host(environment),
            Host(environment, "--key-file=", "--config", """{"keyFile":""}"""),
        ];

        foreach (NodeOptions options in all)
        {
            ClusterSecurity chosen = StartCheck.Run(options).Security!;
            Assert.That(chosen.ToString(), Does.StartWith(source));
            Assert.That(chosen.AllowInsecurePeers, Is.EqualTo(allowsInsecure));
            Assert.That(chosen.PeerNames, Has.Count.EqualTo(text.EndsWith(',') ? 1 : 0));
        }
    }

    [Test]
    public void Certificate_settings_should_each_name_their_own_file() => Assert.That(
        new ConfiguredSecurity(Section(Files.Split(' ')), null).Security?.Source,
        Is.EqualTo(ClusterSecurity.FromCertificates("c", "k", "a").Source));

    [TestCase("NODEGROUPS_KEY=", "NODEGROUPS_KEY_FILE=k", "Key=")]
    [TestCase("NODEGROUPS_KEY=KEY", "NODEGROUPS_KEY_FILE= ", "KeyFile=")]
    [TestCase("NODEGROUPS_KEY=", "NODEGROUPS_KEY_FILE=", "KeyFile=k")]
    public void Empty_place_should_do_no_harm_beside_a_key(string first, string second, string setting)
    {
        Func<string, string?> environment =
            Variables(first.Replace("=KEY", $"={s_key}", StringComparison.Ordinal), second).GetValueOrDefault;
        ConfiguredSecurity configured = new(Section(setting), null);

        Assert.That(SecurityChoice.FindEmpty(null, configured, environment), Is.Empty);
        Assert.That(SecurityChoice.Choose(null, configured, environment), Has.Property("AllowInsecurePeers").False);
    }

    [Test]
    public void Empty_setting_should_need_a_key_in_code()
    {
        NodeOptions options = Application([], services => services.AddNodeGroups(Section("Security:Key=")));

        options.Security = ClusterSecurity.InsecurePlainText();
        Assert.That(options.Validate, Throws.TypeOf<NodeOptionsException>().With.Message.Contains("Key is empty"));
        options.Security = ClusterSecurity.FromKey(s_key);
        Assert.That(options.Validate, Throws.Nothing);
    }

    [TestCase("--key-file", "")]
    [TestCase("--config", """{"keyFile":" "}""")]
    public void Lone_empty_key_file_should_stop_a_host(string argument, string value)
    {
        Assert.That(
            () => Host([], argument, value),
            Throws.TypeOf<HostStartException>().With.Message.Contains("must be the path of a file"));
        Assert.That(() => Host(Variables("NODEGROUPS_KEY_FILE=k"), argument, value), Throws.Nothing);
    }

    [Test]
    public void Relative_paths_of_an_application_should_start_from_its_content_root()
    {
        using TemporaryFolder folder = new();
        NodeOptions options = Application([], services => services
            .AddSingleton<IHostEnvironment>(new RootedEnvironment { ContentRootPath = folder.Path("") })
            .AddNodeGroups(Section("Security:KeyFile=a.key", "SeedsFile=seeds")));

        Assert.That(options.ConfiguredSecurity?.Security?.Source, Is.EqualTo(new KeyFileSource(folder.Path("a.key"))));
        Assert.That(options.SeedsFile, Is.EqualTo(folder.Path("seeds")));
    }

    [Test]
    public void Relative_key_file_of_a_host_should_start_from_its_configuration()
    {
        using TemporaryFolder folder = new();
        string file = folder.Write("node.json", """{"keyFile":"a.key"}""", executable: false);

        Assert.That(Host([], "--config", file).Security?.Source, Is.EqualTo(new KeyFileSource(folder.Path("a.key"))));
    }

    [Test]
    public void File_that_only_the_working_folder_has_should_be_found()
    {
        using TemporaryFolder folder = new();
        string name = Path.GetFileName(Directory.EnumerateFiles(Environment.CurrentDirectory).First());

        Assert.That(SettingText.ReadPath(name, folder.Path("")), Is.EqualTo(name));
        string nearer = folder.Write(name, "", executable: false);
        Assert.That(SettingText.ReadPath(name, folder.Path("")), Is.EqualTo(nearer));
    }

    private sealed class RootedEnvironment : IHostEnvironment
    {
        public string EnvironmentName { get; set; } = Environments.Production;

        public string ApplicationName { get; set; } = "orders";

        public required string ContentRootPath { get; set; }

        public IFileProvider ContentRootFileProvider { get; set; } = new NullFileProvider();
    }
}
