using System.IO.Pipes;
using System.Text;
using NodeGroups.Transport;

namespace NodeGroups.Tests.Transport;

/// <summary>Key files that are no plain files of text.</summary>
internal sealed class KeyFileTests
{
    [Test]
    public void File_in_another_encoding_should_be_refused_with_its_name()
    {
        using TestAuthority folder = new();
        string file = folder.PathOf("keys.txt");
        File.WriteAllText(file, $"{ClusterSecurity.CreateKey()}\n# M\u00fcller\n", Encoding.Latin1);

        Assert.That(TestStore.ProblemOf(ClusterSecurity.FromKeyFile(file)), Does.Contain($"{file} is not valid UTF-8"));
    }

    [TestCase(SecurityChoice.KeyVariable, SecurityChoice.KeyFileVariable)]
    [TestCase(SecurityChoice.KeyFileVariable, SecurityChoice.KeyVariable)]
    public void Key_and_file_that_are_mixed_up_should_be_refused_with_the_right_variable(string variable, string meant)
    {
        string value = meant == SecurityChoice.KeyVariable ? ClusterSecurity.CreateKey() : Environment.ProcessPath!;

        Assert.That(
            () => SecurityChoice.Choose(null, null, name => name == variable ? value : null),
            Throws.TypeOf<NodeOptionsException>().With.Message.EndsWith($" in {meant} instead."));
    }

    [Test]
    [Platform("Linux")]
    public void Pipe_should_be_read_once_for_all_later_looks()
    {
        using AnonymousPipeServerStream pipe = new(PipeDirection.Out);
        using AnonymousPipeClientStream end = new(PipeDirection.In, pipe.ClientSafePipeHandle);
        string path = $"/dev/fd/{end.SafePipeHandle.DangerousGetHandle()}";
        pipe.Write(Encoding.ASCII.GetBytes(ClusterSecurity.CreateKey()));
        pipe.SafePipeHandle.Close();
        using TestStore store = new(ClusterSecurity.FromKeyFile(path));

        Assert.That(store.Reload(), Is.False);
        Assert.That(store.Lines(1423), Is.Empty);
    }
}
