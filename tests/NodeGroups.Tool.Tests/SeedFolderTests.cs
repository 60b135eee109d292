using NodeGroups.Runtime;

namespace NodeGroups.Tool.Tests;

internal sealed class SeedFolderTests
{
    [Test]
    public async Task Command_should_pass_over_a_newer_file_whose_address_has_gone_to_another_cluster(
        [Values] bool isVariable)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("nodegroups");
        await using (INode node = await Node.StartAsync(new NodeOptions { Name = "listed", SeedsFolder = folder.FullName }))
        {
            await using INode other = await Node.StartAsync(new NodeOptions { ClusterId = "other" });
            new SeedFolder(new ProcessSharedDisk(), folder.FullName, "default").Write(other.Address);

            Assert.That((await ListMembersAsync()).Output, Does.Contain(node.Name));
        }

        folder.GetDirectories().Single().Delete(recursive: true);
        Assert.That((await ListMembersAsync()).Error, Does.Contain("lists no node of the cluster 'default'"));
        folder.Delete();
        Assert.That((await ListMembersAsync()).Error, Does.Contain("cannot be read"));

        Task<ToolRun> ListMembersAsync() => isVariable
            ? ToolRun.OfAsync(new Dictionary<string, string> { ["NodeGroups__SeedsFolder"] = folder.FullName }, "members")
            : ToolRun.OfAsync(new Dictionary<string, string>(), "members", "--seeds-folder", folder.FullName);
    }
}
