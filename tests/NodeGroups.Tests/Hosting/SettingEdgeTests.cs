using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using NodeGroups.Delivery;
using NodeGroups.Processes;
using static NodeGroups.Tests.Programs;

namespace NodeGroups.Tests;

/// <summary>Settings in the less usual forms that hosts and applications read.</summary>
internal sealed class SettingEdgeTests
{
    [TestCase("serve= a=b ", " a=b ")]
    [TestCase("serve", null)]
    public void Start_action_should_replace_that_of_the_configuration_with_its_argument(string value, string? argument)
    {
        HostPlan plan = Plan("--config", """{"startAction":"old","startArgument":"old"}""", "--start", value);

        Assert.That((plan.StartAction, plan.StartArgument), Is.EqualTo(("serve", argument)));
    }

    [Test]
    public void Start_argument_without_an_action_should_be_refused() => Assert.That(
        () => Plan("--start", "=text"), Throws.TypeOf<HostStartException>().With.Message.Contains("needs an action"));

    [Test]
    public void Missing_file_that_begins_like_a_comment_should_not_be_read_as_json() => Assert.That(
        () => Plan("--config", "//nowhere/node.json"),
        Throws.TypeOf<HostStartException>().With.Message.Contains(Path.Combine("nowhere", "node.json")));

    [Test]
    public void Empty_parts_of_a_group_should_set_nothing() => Assert.That(
        Plan("--config", """{"groups":[{"name":"orders","strategy":" ","fanout":""}]}""").Groups.Single().Options,
        Is.EqualTo(Plan("--group", "orders").Groups.Single().Options));

    [TestCase("--port=x", "NODEGROUPS_NAME=a", true)]
    [TestCase("--port=1", "NODEGROUPS_NAME=a b", false)]
    [TestCase("--name=a", "NODEGROUPS_LISTEN=7400", false)]
    public void Usage_should_be_shown_only_for_a_wrong_argument(string argument, string variable, bool showsUsage) =>
        Assert.That(
            () => Host(Variables(variable), argument),
            Throws.TypeOf<HostStartException>().With.Property("IsArgumentError").EqualTo(showsUsage));

    [Test]
    public void Empty_key_file_of_the_configuration_should_yield_only_to_a_key_file()
    {
        const string Empty = """{"keyFile":""}""";

        Assert.That(() => Plan("--config", Empty, "--name=a"), Throws.TypeOf<HostStartException>());
        Assert.That($"{Plan("--config", Empty, "--key-file=key").Options.Security}", Does.EndWith("key"));
    }

    [TestCase("NodeGroups__ClusterId=blue")]
    [TestCase("NodeGroups__Name=")]
    public void Long_spelling_should_remove_no_other_setting_of_the_configuration(string variable) =>
        Assert.That(Host(Variables(variable), "--config", """{"name":"kept"}""").Name, Is.EqualTo("kept"));

    [TestCase("NodeGroups__Colour=red", 1)]
    [TestCase("NodeGroups__Colour= ", 0)]
    public void Long_spelling_of_no_setting_should_get_a_warning_unless_it_is_empty(string variable, int warnings) =>
        Assert.That(
            Host(Variables(variable)).VariableWarnings,
            Has.Count.EqualTo(warnings).And.All.EndsWith("NodeGroups__Colour has no effect, because it matches no "
                + "setting."));

    [Test]
    public void Long_spelling_of_a_whole_section_should_be_refused() => Assert.That(
        Host(Variables("NodeGroups__Security=on")).Validate,
        Throws.TypeOf<NodeOptionsException>().With.Message.Contains("NodeGroups:Security"));

    [TestCase("Name", "a")]
    [TestCase("ClusterId", "blue")]
    public void Option_should_be_found_in_its_own_variable(string option, string text)
    {
        Dictionary<string, string> environment = Variables("NODEGROUPS_NAME=a", "NODEGROUPS_CLUSTER=blue");

        Assert.That(
            new NodeVariables(environment.GetValueOrDefault, environment.Keys).Find(option)?.Text, Is.EqualTo(text));
    }

    [Test]
    public void Name_of_a_choice_should_be_read_in_any_case() =>
        Assert.That(Read("GroupDefaults:Order=arrival").GroupDefaults.Order, Is.EqualTo(MessageOrder.Arrival));

    [TestCase("GroupDefaults:Order=Sorted", "'Sorted' is not one of")]
    [TestCase("GroupDefaults:Order=7", "'7' is not one of")]
    [TestCase("Gossip:WindowSize=99999999999", "Gossip:WindowSize: '99999999999' is not valid")]
    [TestCase("Processes=on", "NodeGroups:Processes")]
    [TestCase("Processes:LaunchProfiles:worker=on", "LaunchProfiles:worker")]
    [TestCase("Processes:LaunchProfiles:worker:Arguments:0:Name=a", "worker:Arguments:0")]
    [TestCase("Processes:LaunchProfiles:worker:Environment:A:B=a", "worker:Environment:A")]
    [TestCase("Retention=00:00:30", "Gossip:Retention")]
    public void Setting_of_the_wrong_shape_should_be_named(string setting, string problem) =>
        Assert.That(Read(setting).ConfigurationProblems, Has.One.Contains(problem));

    [Test]
    public void Setting_in_a_wrong_section_should_get_no_advice_that_lies_outside_it() => Assert.That(
        Read("Processes:Retention=00:00:30").ConfigurationProblems.Single(), Does.Not.Contain("Gossip"));

    [TestCase("watch", true)]
    [TestCase("ignore", false)]
    public void Input_should_be_watched_only_on_request(string value, bool watches) =>
        Assert.That(Plan("--stdin", value).WatchesInput, Is.EqualTo(watches));

    [Test]
    public void Highest_port_should_be_accepted() =>
        Assert.That(Plan("--port=65535").Options.Listen.Port, Is.EqualTo(65535));

    [Test]
    public void Long_machine_name_should_leave_room_for_the_port() =>
        Assert.That(MachineName.For(new string('a', 200), new NodeAddress("a", 65535)), Has.Length.EqualTo(128));

    [Test]
    public void Key_in_its_own_variable_should_get_no_warning() =>
        Assert.That(Host(Variables($"NODEGROUPS_KEY={ClusterSecurity.CreateKey()}")).VariableWarnings, Is.Empty);

    [Test]
    public void Wrong_variable_that_the_configuration_also_has_should_be_reported_once() => Assert.That(
        Application(
            Variables("NodeGroups__MinimumMembers=x"), services => services.AddNodeGroups(Section("MinimumMembers=x")))
            .ConfigurationProblems,
        Has.Count.EqualTo(1));

    [Test]
    public void Value_beside_the_settings_of_a_section_should_be_named() => Assert.That(
        Application([], services => services.AddNodeGroups(Section("Processes=on", "Processes:ChildLimit=1")))
            .ConfigurationProblems,
        Has.One.StartsWith("NodeGroups:Processes must have settings"));

    private static HostPlan Plan(params string[] args) => HostArguments.Read(args, static _ => null, []);

    private static NodeOptions Read(string setting) =>
        Application([], services => services.AddNodeGroups(Section(setting)));
}
