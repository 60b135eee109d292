using System.Diagnostics;
using NodeGroups.Harness;

namespace NodeGroups;

/// <summary>The file into which a shell script has redirected a program's output.</summary>
/// <param name="Mode">The file's permissions, in octal.</param>
/// <param name="Text">The file's content; empty for a pipe or a device.</param>
internal sealed record RedirectedOutput(string Mode, string Text)
{
    private const int Skipped = 77;

    /// <summary>Runs a script in an empty folder, and returns the file <c>out</c>. Needs Linux.</summary>
    /// <param name="script">The commands. <c>run</c> starts the program, and <c>skip</c> skips the test.</param>
    /// <param name="assembly">The path of the program's assembly.</param>
    public static async Task<RedirectedOutput> OfAsync(string script, string assembly)
    {
        string commands = $$"""
            run() { dotnet "$0" "$@"; }
            skip() { exit {{Skipped}}; }
            {{script}}
            stat -L -c %a out
            if [ -f out ]; then cat out; fi
            """;
        DirectoryInfo folder = Directory.CreateTempSubdirectory("redirected");
        try
        {
            using Process shell = OwnedProcess.Launch(new ProcessStartInfo("/bin/sh", ["-ec", commands, assembly])
            {
                WorkingDirectory = folder.FullName,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            });
            Task<string> error = shell.StandardError.ReadToEndAsync();
            string[] printed = (await shell.StandardOutput.ReadToEndAsync()).Split('\n', 2);
            await shell.WaitForExitAsync();
            if (shell.ExitCode == Skipped)
            {
                Assert.Ignore($"This user cannot prepare the file: {await error}");
            }

            Assert.That(shell.ExitCode, Is.Zero, await error);
            return new RedirectedOutput(printed[0], printed[1]);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
