using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using NodeGroups.Harness;

namespace NodeGroups.AspNetCore.Tests;

/// <summary>An nginx of this machine, with a configuration of its own, at a free loopback port.</summary>
internal sealed class Nginx : IAsyncDisposable
{
    /// <summary>Set to 1 where a missing nginx is a failure.</summary>
    private const string RequiredVariable = "NODEGROUPS_NGINX_REQUIRED";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("nginx");
    private readonly Process _process;

    private Nginx(string program, string configuration)
    {
        int port = FindFreePort();
        Address = new Uri($"http://127.0.0.1:{port}");
        File.WriteAllText(Path.Combine(_folder.FullName, "nginx.conf"), $$"""
            daemon off;
            pid nginx.pid;
            error_log stderr notice;
            events { }
            http {
                access_log off;
                proxy_buffering off;
                client_body_temp_path body;
                proxy_temp_path proxy;
                fastcgi_temp_path fastcgi;
                uwsgi_temp_path uwsgi;
                scgi_temp_path scgi;
                {{configuration.Replace("listen 80;", $"listen 127.0.0.1:{port};", StringComparison.Ordinal)}}
            }
            """);
        _process = OwnedProcess.Launch(
            new ProcessStartInfo(program, ["-p", _folder.FullName, "-c", "nginx.conf", "-e", "stderr"])
            {
                RedirectStandardError = true,
            });
    }

    public Uri Address { get; }

    /// <summary>Starts it with these <c>location</c> blocks, or skips the test if there is no nginx.</summary>
    public static Task<Nginx> StartAsync(string locations) => StartServerAsync($$"""server { listen 80; {{locations}} }""");

    /// <summary>Starts it with this content of the <c>http</c> block, but at a free port instead of 80.</summary>
    public static async Task<Nginx> StartServerAsync(string configuration)
    {
        Nginx nginx = new(FindProgram(), configuration);
        List<string> lines = [];
        while (await nginx._process.StandardError.ReadLineAsync() is { } line)
        {
            // It listens by now, and has its only worker, which the disposal must find.
            if (line.Contains("start worker process ", StringComparison.Ordinal))
            {
                // It would block once its errors have filled the pipe.
                _ = nginx._process.StandardError.BaseStream.CopyToAsync(Stream.Null);
                return nginx;
            }

            lines.Add(line);
        }

        await nginx.DisposeAsync();
        throw new InvalidOperationException($"nginx did not start: {string.Join('\n', lines)}");
    }

    public ValueTask DisposeAsync()
    {
        _process.Dispose();
        _folder.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    private static string FindProgram()
    {
        string? program = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Append("/usr/sbin").Select(folder => Path.Combine(folder, "nginx")).FirstOrDefault(File.Exists);
        if (program is null)
        {
            const string problem = "There is no nginx on the path or in /usr/sbin.";
            Assert.That(Environment.GetEnvironmentVariable(RequiredVariable), Is.Not.EqualTo("1"), problem);
            Assert.Ignore(problem);
        }

        return program!;
    }

    /// <summary>nginx does not accept the port 0.</summary>
    private static int FindFreePort()
    {
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
