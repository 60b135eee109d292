// Hands a file of 20 MiB to all instances, which write it so that no reader sees half of it:
// docs/gossip.md. Expected output:
//   The builder publishes 20 MiB.
//   web-1 has saved an exact copy.
//   web-2 has saved an exact copy.
using System.Security.Cryptography;
using NodeGroups;

const int MiB = 1024 * 1024;

// A topic of raw bytes. Each message is one version of the whole file.
Topic<ReadOnlyMemory<byte>> searchIndex = Topic.CreateBytes("search.index");

await using INode builder = await Node.StartAsync(new NodeOptions { Name = "builder" });
await using INode web1 = await Node.StartAsync(new NodeOptions { Name = "web-1", Seeds = { builder.Address } });
await using INode web2 = await Node.StartAsync(new NodeOptions { Name = "web-2", Seeds = { builder.Address } });
await builder.All.WaitForMembersAsync(3);

DirectoryInfo folder = Directory.CreateTempSubdirectory("share-a-file-");
try
{
    string original = Path.Combine(folder.FullName, "original.index");
    await File.WriteAllBytesAsync(original, RandomNumberGenerator.GetBytes(20 * MiB));

    Task<string> saved1 = ReceiveFileAsync(web1);
    Task<string> saved2 = ReceiveFileAsync(web2);

    byte[] content = await File.ReadAllBytesAsync(original);
    Console.WriteLine($"The builder publishes {content.Length / MiB} MiB.");
    await builder.All.GossipAsync(searchIndex, content);

    await CompareAsync(web1, await saved1, content);
    await CompareAsync(web2, await saved2, content);
}
finally
{
    folder.Delete(recursive: true);
}

async Task<string> ReceiveFileAsync(INode node)
{
    string path = Path.Combine(folder.FullName, $"{node.Name}.index");
    await using ISubscription<ReadOnlyMemory<byte>> versions = node.All.Subscribe(searchIndex);
    await foreach (Rumor<ReadOnlyMemory<byte>> version in versions)
    {
        await ReplaceFileAsync(path, version.Value);

        // An application stays in this loop and saves each new version.
        break;
    }

    return path;
}

static async Task ReplaceFileAsync(string path, ReadOnlyMemory<byte> content)
{
    // Write beside the file and then rename, so that a reader finds either the old file or the new one.
    string temporary = path + ".tmp";
    await using (FileStream stream = File.Create(temporary))
    {
        await stream.WriteAsync(content);
        stream.Flush(flushToDisk: true);
    }

    File.Move(temporary, path, overwrite: true);
}

static async Task CompareAsync(INode node, string path, byte[] original)
{
    byte[] copy = await File.ReadAllBytesAsync(path);
    string result = copy.SequenceEqual(original) ? "an exact copy" : "a different file";
    Console.WriteLine($"{node.Name} has saved {result}.");
}
