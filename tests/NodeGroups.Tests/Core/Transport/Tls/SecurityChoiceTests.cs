using System.IO.Pipes;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

internal sealed class SecurityChoiceTests
{
    private static readonly string s_key = ClusterSecurity.CreateKey();

    [TestCase(null, null, null, null, null, null)]
    [TestCase("KEY", null, null, null, "a cluster key", null)]
    [TestCase(null, "/run/key", null, null, "key file /run/key", null)]
    [TestCase("KEY", "/run/key", null, "program", "plain text", "the environment")]
    [TestCase(null, null, "/etc/key", null, "key file /etc/key", null)]
    [TestCase(null, "/run/key", "/etc/key", null, "key file /run/key", "the configuration")]
    [TestCase(null, null, "/etc/key", "program", "plain text", "the configuration")]
    public void Program_should_decide_before_the_environment_and_both_before_the_configuration(
        string? key, string? file, string? setting, string? program, string? used, string? unused)
    {
        ClusterSecurity? given = program is null ? null : ClusterSecurity.InsecurePlainText();
        ConfiguredSecurity? configured = setting is null ? null : Configure(("KeyFile", setting)).ConfiguredSecurity;

        ClusterSecurity? chosen = SecurityChoice.Choose(given, configured, Environment(key, file));

        Assert.That(chosen?.ToString(), Is.EqualTo(used));
        Assert.That(FindUnused(given, configured, Environment(key, file)), Is.EqualTo(unused));
    }

    /// <summary>Children have their parent's key, and often its configuration.</summary>
    [Test]
    public void Same_key_in_two_places_should_not_be_reported()
    {
        string file = Path.GetTempFileName();
        File.WriteAllText(file, $"{s_key} # of orders\n");
        ClusterSecurity[] programs = [ClusterSecurity.FromKey(s_key), ClusterSecurity.FromKeyFile(file)];
        Func<string, string?>[] environments = [Environment(s_key, null), Environment(null, file)];
        foreach (ConfiguredSecurity? configured in (ConfiguredSecurity?[])
            [Configure(("Key", s_key)).ConfiguredSecurity, Configure(("KeyFile", file)).ConfiguredSecurity])
        {
            Assert.That(environments.Select(one => FindUnused(null, configured, one)), Is.All.Null);
            Assert.That(
                programs.Select(one => FindUnused(one, configured, environments[0])), Is.All.Null);
            Assert.That(
                programs.Select(one => FindUnused(one, configured, environments[1])), Is.All.Null);
        }

        File.WriteAllText(file, ClusterSecurity.CreateKey());
        Assert.That(
            FindUnused(programs[0], null, environments[1]),
            Is.EqualTo("the environment"),
            "another key");
        File.Delete(file);
    }

    [Test]
    public void Certificates_that_a_key_replaces_should_be_reported() => Assert.That(
        FindUnused(
            null,
            Configure(("CertificateFile", "a"), ("CertificateKeyFile", "b"), ("AuthorityFile", "c")).ConfiguredSecurity,
            Environment(s_key, null)),
        Is.EqualTo("the configuration"));

    [Test]
    [Platform("Linux")]
    public void Comparison_should_leave_the_key_of_a_pipe_for_the_node()
    {
        using AnonymousPipeServerStream pipe = new(PipeDirection.Out);
        using AnonymousPipeClientStream end = new(PipeDirection.In, pipe.ClientSafePipeHandle);
        Func<string, string?> environment = Environment(null, $"/dev/fd/{end.SafePipeHandle.DangerousGetHandle()}");
        pipe.Write(Encoding.ASCII.GetBytes(s_key));
        pipe.SafePipeHandle.Close();
        ConfiguredSecurity? configured = Configure(("Key", s_key)).ConfiguredSecurity;
        ClusterSecurity chosen = SecurityChoice.Choose(null, configured, environment)!;

        Assert.That(SecurityChoice.FindUnused(chosen, null, configured, environment), Is.Null);
        Assert.That(CredentialReader.Read((KeyFileSource)chosen.Source), Is.EqualTo(s_key));
    }

    [TestCase("KEY", "/run/key", null, "Remove one")]
    [TestCase("a password", null, null, "NODEGROUPS_KEY: A cluster key must begin with")]
    [TestCase(null, "KEY", null, "NODEGROUPS_KEY_FILE: Expected the path of a key file, but got a cluster key")]
    [TestCase("", null, null, "NODEGROUPS_KEY is empty")]
    [TestCase(" ", "", null, "NODEGROUPS_KEY is empty")]
    [TestCase(null, "", null, "NODEGROUPS_KEY_FILE is empty")]
    [TestCase("KEY", null, "maybe", "must be true or false")]
    [TestCase(null, null, "maybe", "must be true or false")]
    public void Unclear_environment_should_stop_the_start(string? key, string? file, string? allows, string problem)
    {
        Assert.That(
            () => SecurityChoice.Choose(null, null, Environment(key, file, allows)),
            Throws.InstanceOf<NodeOptionsException>().With.Message.Contains(problem)
                .And.Message.Not.Contain(s_key));
    }

    [TestCase("true", true)]
    [TestCase("1", true)]
    [TestCase("False", false)]
    [TestCase(null, false)]
    public void Environment_should_be_able_to_allow_insecure_peers(string? value, bool allows)
    {
        ClusterSecurity given = ClusterSecurity.FromKey(s_key);

        Assert.That(
            SecurityChoice.Choose(given, null, Environment(null, null, value))!.AllowInsecurePeers, Is.EqualTo(allows));
        Assert.That(given.AllowInsecurePeers, Is.False, "the program's own object stays as it is");
    }

    [TestCase("false", false)]
    [TestCase("0", false)]
    [TestCase(null, true)]
    public void Environment_should_decide_on_insecure_peers_before_the_configuration(string? value, bool allows)
    {
        NodeOptions options = Configure(("KeyFile", "/run/key"), ("AllowInsecurePeers", "true"));

        ClusterSecurity chosen =
            SecurityChoice.Choose(null, options.ConfiguredSecurity, Environment(null, null, value))!;

        Assert.That(chosen.AllowInsecurePeers, Is.EqualTo(allows));
    }

    [Test]
    public void Configuration_should_give_a_key_or_certificates()
    {
        string[] files = ["CertificateFile", "CertificateKeyFile", "AuthorityFile", "PeerNames:0", "PeerNames:1"];
        ClusterSecurity certificates =
            Configure([.. files.Select(name => (name, $"/run/{name}"))]).ConfiguredSecurity!.Security!;

        Assert.That(Configure(("Key", s_key)).ConfiguredSecurity!.Security!.ToString(), Is.EqualTo("a cluster key"));
        Assert.That(certificates.Source, Is.EqualTo(
            new CertificateSource("/run/CertificateFile", "/run/CertificateKeyFile", "/run/AuthorityFile")));
        Assert.That(certificates.PeerNames, Is.EqualTo(["/run/PeerNames:0", "/run/PeerNames:1"]));
    }

    [TestCase("Key")]
    [TestCase("KeyFile")]
    [TestCase("CertificateFile", "CertificateKeyFile", "AuthorityFile")]
    public void Secret_in_the_configuration_should_not_allow_insecure_peers(params string[] settings)
    {
        NodeOptions options = Configure([.. settings.Select(name => (name, name == "Key" ? s_key : $"/run/{name}"))]);

        ClusterSecurity chosen = SecurityChoice.Choose(null, options.ConfiguredSecurity, Environment(null, null))!;

        Assert.That(chosen.Copy(options.AllowsInsecurePeers).AllowInsecurePeers, Is.False);
    }

    /// <summary>An operator allows insecure peers in one file, and the key is in another.</summary>
    [Test]
    public void Two_sections_should_add_up()
    {
        NodeOptions options = Configure(("KeyFile", "/run/key"));

        Bind(options, ("AllowInsecurePeers", "true"));
        Bind(options);

        ClusterSecurity chosen = SecurityChoice.Choose(null, options.ConfiguredSecurity, Environment(null, null))!;
        Assert.That((chosen.ToString(), chosen.AllowInsecurePeers), Is.EqualTo(("key file /run/key", true)));
    }

    [TestCase("Key", "secret password", "Node:Security:Key: A cluster key must begin with")]
    [TestCase("KeyFile", "KEY", "Node:Security:KeyFile: Expected the path of a key file, but got a cluster key")]
    [TestCase("Key", "", "Node:Security:Key is empty")]
    [TestCase("KeyFile", " ", "Node:Security:KeyFile is empty")]
    [TestCase("AuthorityFile", "", "Node:Security:AuthorityFile is empty")]
    [TestCase("Keyfiles", "KEY", "Node:Security:Keyfiles is not a setting. Did you mean Node:Security:KeyFile?")]
    [TestCase("AllowInsecurePeers", "KEY", "Node:Security:AllowInsecurePeers must be true or false")]
    [TestCase("CertificateFile", "secret", "Node:Security has CertificateFile. Set either Key, or KeyFile, or all of")]
    [TestCase("", "KEY", "Node:Security must have settings (Key, KeyFile, ")]
    public void Mistake_in_the_configuration_should_stop_the_start_with_its_place_and_without_the_value(
        string path, string text, string problem)
    {
        NodeOptions options = Configure((path, text.Replace("KEY", s_key, StringComparison.Ordinal)));

        Assert.That(options.Validate, Throws.InstanceOf<NodeOptionsException>().With.Message.Contains(problem)
            .And.Message.Not.Contain(s_key).And.Message.Not.Contain("secret"));
    }

    [Test]
    public void All_mistakes_should_be_reported_together()
    {
        NodeOptions options = Configure(("Kee", "1"), ("Key", "2"), ("AllowInsecurePeers", "3"));

        Assert.That(options.ConfiguredSecurity!.Problems, Has.Count.EqualTo(3));
    }

    [Test]
    public void Key_as_a_name_should_be_refused_without_it()
    {
        NodeOptions options = new() { Name = s_key, ClusterId = s_key };

        Assert.That(options.Validate, Throws.InstanceOf<NodeOptionsException>()
            .With.Message.Contains("Name contains a cluster key")
                .And.Message.Contains("ClusterId contains a cluster key")
            .And.Message.Not.Contain(s_key));
    }

    /// <summary>Programs log their options, as JSON for example.</summary>
    [Test]
    public void Options_should_show_no_key()
    {
        NodeOptions options = Configure(("Key", s_key));
        options.Security = ClusterSecurity.FromKey(s_key);

        object?[] values = [.. typeof(NodeOptions).GetProperties().Select(property => property.GetValue(options))];

        string secret = s_key["ngkey1_".Length..];
        Assert.That(string.Join('\n', values), Does.Contain("a cluster key").And.Not.Contain(secret));
        Assert.That(JsonSerializer.Serialize(options.Security), Does.Not.Contain(secret));
        Assert.That(options.SecuritySection, Is.Null);
    }

    private static NodeOptions Configure(params (string Path, string Text)[] settings)
    {
        NodeOptions options = new();
        Bind(options, settings);
        return options;
    }

    private static void Bind(NodeOptions options, params (string Path, string Text)[] settings) =>
        new ConfigurationBuilder()
            .AddInMemoryCollection(settings.ToDictionary(
                one => $"Node:Security:{one.Path}".TrimEnd(':'), string? (one) => one.Text))
            .Build().GetSection("Node").Bind(options);

    private static string? FindUnused(
        ClusterSecurity? given, ConfiguredSecurity? configured, Func<string, string?> environment) =>
        SecurityChoice.FindUnused(
            SecurityChoice.Choose(given, configured, environment), given, configured, environment);

    private static Func<string, string?> Environment(string? key, string? file, string? allows = null) =>
        name => name switch
        {
            "NODEGROUPS_KEY" => key?.Replace("KEY", s_key, StringComparison.Ordinal),
            "NODEGROUPS_KEY_FILE" => file?.Replace("KEY", s_key, StringComparison.Ordinal),
            "NODEGROUPS_ALLOW_INSECURE_PEERS" => allows,
            _ => null,
        };
}
