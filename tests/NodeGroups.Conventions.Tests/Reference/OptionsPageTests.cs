using System.Collections;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;

namespace NodeGroups.Conventions.Tests;

/// <summary>The reference has every option, with the default and the comment that the code gives it.</summary>
public sealed partial class OptionsPageTests
{
    private const string Page = "options.md";

    /// <summary>The defaults that have no text of their own.</summary>
    private static readonly Dictionary<string, object> s_objects = new()
    {
        ["NullLoggerFactory.Instance"] = NullLoggerFactory.Instance,
        ["TimeProvider.System"] = TimeProvider.System,
        ["NodeLaunchers.Process"] = NodeLaunchers.Process,
        ["_ => false"] = new NodeGroupsServiceEndpointProviderOptions().ShouldApplyHostNameMetadata,
    };

    [Test]
    public void Page_should_list_every_option_once()
    {
        Assert.That(
            ReferencePage.Rows(Page, "Default").Select(row => row["Option"]), Is.EquivalentTo(OptionModel.Names));
    }

    [Test]
    public void Page_should_have_the_default_and_the_summary_of_every_option() => GeneratedTables.VerifyCells(Page, "Default", row =>
    {
        string name = row["Option"].Trim('`');
        object root = OptionModel.CreateRoot(name);
        object? value = OptionModel.Get(root, name);

        // The page may say a default in other words, such as one for each processor.
        if (!Describes(row["Default"].Trim('`'), value))
        {
            row["Default"] = OptionAmount.IsAmount(value?.GetType()) ? OptionAmount.Write(value!, name) : $"{value ?? "none"}";
        }

        // The sections of the other types say once that all their options exist only in code.
        bool isOnlyInCode = root is NodeOptions or NodeProcessOptions && !OptionModel.IsConfigurable(name);
        string meaning = Verb().Replace(SourceComments.Read(OptionModel.FindDescription(name), "summary"), "");
        row["Meaning"] = $"{(isOnlyInCode ? "Only in code. " : "")}{char.ToUpperInvariant(meaning[0])}{meaning[1..]}";
    });

    [Test]
    public void Presets_should_list_the_options_in_which_they_differ()
    {
        NodeOptions[] presets = [NodeOptions.Local(), NodeOptions.Lan(), NodeOptions.Wan(), new()];
        IEnumerable<string> differing = OptionModel.NodeProperties.Where(name =>
            presets.Select(preset => OptionModel.Get(preset, name)?.ToString()).Distinct().Count() > 1);

        Assert.That(ReferencePage.Rows(Page, "Lan()").Select(row => row["Option"]), Is.EquivalentTo(differing));
    }

    [TestCase(nameof(NodeOptions.Local))]
    [TestCase(nameof(NodeOptions.Lan))]
    [TestCase(nameof(NodeOptions.Wan))]
    public void Preset_should_have_the_values_of_its_column(string preset)
    {
        object options = typeof(NodeOptions).GetMethod(preset)!.Invoke(null, [])!;
        List<Dictionary<string, string>> rows = ReferencePage.Rows(Page, $"{preset}()");
        IEnumerable<string> wrong = rows
            .Where(row => !Describes(row[$"{preset}()"], OptionModel.Get(options, row["Option"])))
            .Select(row => row["Option"]);

        using (Assert.EnterMultipleScope())
        {
            Assert.That(rows, Is.Not.Empty);
            Assert.That(wrong, Is.Empty);
        }
    }

    private static bool Describes(string cell, object? value) => value switch
    {
        null => cell == "none",
        string text => cell == text,
        bool flag => cell == (flag ? "true" : "false"),
        IEnumerable items => cell == "none" && !items.Cast<object>().Any(),
        int or long or TimeSpan => cell != "none" && OptionAmount.Read(cell, value.GetType()) == OptionAmount.Of(value),
        _ => s_objects.TryGetValue(cell, out object? named) ? named == value : cell == value.ToString(),
    };

    [GeneratedRegex("^Gets (or sets )?(a value indicating )?")]
    private static partial Regex Verb();
}
