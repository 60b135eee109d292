using System.Text;
using System.Text.Json;
using NodeGroups.Protocol;
using NodeGroups.Values;

namespace NodeGroups.Tests.Values.Whole;

/// <summary>Every feature that sends an application's value applies the same rule.</summary>
internal sealed class EveryFeatureTests
{
    private static readonly Animal s_dog = new Dog("Rex", "pug");

    [Test]
    public async Task Every_sender_should_throw_for_a_value_that_would_lose_data()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        RpcMethod<Animal, Animal> method = RpcMethod.Create<Animal, Animal>("animals.swap");
        Topic<Animal> topic = Topic.Create<Animal>("animals");
        int runs = 0;
        node.Handle(method, (_, _, _) => Swap());
        RemoteCallback<Animal, Animal> callback = node.CreateCallback<Animal, Animal>((_, _, _) => Swap());
        ISharedValues<Animal> values = await node.All.GetValuesAsync(ValueMap.Create<Animal>("animals"), cluster.Token);
        await values.SetAsync("pet", new Animal("Tom"), cluster.Token);
        TimeSpan hour = TimeSpan.FromHours(1);
        Func<Task>[] senders =
        [
            async () => await node.CallAsync(node.Address, method, s_dog, null, cluster.Token),
            async () => await node.All.CallAnyAsync(method, s_dog, null, cluster.Token),
            async () => await node.All.CallAllAsync(method, s_dog, null, cluster.Token),
            async () => await node.All.GossipAsync(topic, s_dog, cluster.Token),
            async () => await node.InvokeAsync(callback, s_dog, null, cluster.Token),
            async () => await node.All.ScheduleAsync(hour, method, s_dog, new ScheduleOptions(), cluster.Token),
            async () => await node.All.ScheduleGossipAsync(hour, topic, s_dog, new ScheduleOptions(), cluster.Token),
            async () => await node.All.ActivateServiceAsync("animals", s_dog, SampleJson.Default.Animal, cluster.Token),
            async () => await values.SetAsync("pet", s_dog, cluster.Token),
        ];
        foreach (Func<Task> send in senders)
        {
            await Assert.ThatAsync(send, Throws.TypeOf<NotSupportedException>().With.Message.Contains("Breed"));
        }

        Assert.That((runs, values.Entries["pet"]), Is.EqualTo((0, new Animal("Tom"))));
        await Assert.ThatAsync(
            async () => await node.CallAsync(node.Address, method, new Animal("Tom"), null, cluster.Token),
            Throws.InstanceOf<CallFailedException>().With.Message.Contains("Breed"));

        ValueTask<Animal> Swap()
        {
            runs++;
            return ValueTask.FromResult(s_dog);
        }
    }

    [Test]
    public async Task Renamed_parameter_should_fail_a_call_its_result_and_a_service()
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        int runs = 0;
        node.Handle(RpcMethod.Create<RenamedCharge, RenamedCharge>("charges.add"), (charge, _, _) =>
        {
            runs++;
            return ValueTask.FromResult(charge);
        });
        node.Catalogue.Offer("charges", (context, _) =>
        {
            context.ReadConfiguration<RenamedCharge>();
            runs++;
            return ValueTask.CompletedTask;
        });
        Charge charge = new("a", 42);

        CallFailedException? call = Assert.CatchAsync<CallFailedException>(async () => await node.CallAsync(
            node.Address, RpcMethod.Create<Charge, Charge>("charges.add"), charge, null, cluster.Token));
        GroupReply<bool> service =
            await node.Local.ActivateServiceAsync("charges", charge, SampleJson.Default.Charge, cluster.Token);
        Assert.That(runs, Is.Zero);
        CallFailedException? result = Assert.CatchAsync<CallFailedException>(async () => await node.CallAsync(
            node.Address, RpcMethod.Create<RenamedCharge, Charge>("charges.add"), new RenamedCharge("a", 42), null, cluster.Token));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(call!.Error.Reason, Is.EqualTo(CallResult.BadArgument));
            Assert.That(call.Message, Does.Contain("RenamedCharge.Total"));
            Assert.That(service.Find(node.Id)?.Error?.Message, Does.Contain("RenamedCharge.Total"));
            Assert.That(result!.Message, Does.Contain("Charge.Amount"));
        }
    }

    [TestCase("""{"id":5,"items":["tea"]}""", 5, "tea")]
    [TestCase("""{"id":"of another type","items":["tea"]}""", 0, "default")]
    public async Task Stored_value_should_regain_its_members_and_never_be_rejected(string json, int id, string item)
    {
        await using MemoryCluster cluster = new();
        Node node = await cluster.StartAsync("alpha");
        ISharedValues<JsonElement> raw = await node.All.GetValuesAsync(ValueMap.Create<JsonElement>("orders"), cluster.Token);
        await raw.SetAsync("first", JsonElement.Parse(json), cluster.Token);
        await raw.SetAsync("renamed", JsonElement.Parse("""{"key":"a","amount":42}"""), cluster.Token);
        Order order = (await node.All.GetValuesAsync(ValueMap.Create<Order>("orders"), cluster.Token)).Entries["first"];
        ISharedValues<RenamedCharge> charges =
            await node.All.GetValuesAsync(ValueMap.Create<RenamedCharge>("orders"), cluster.Token);
        using (Assert.EnterMultipleScope())
        {
            Assert.That((order.Id, order.Items.Single()), Is.EqualTo((id, item)));
            Assert.That(charges.Entries["renamed"], Is.EqualTo(new RenamedCharge("a", 0)));
        }
    }

    [Test]
    public void Object_members_and_metadata_for_writing_should_travel_as_their_json()
    {
        byte[] loose = Topic.Create<Loose>("t").Format.Write(new Loose(s_dog));
        byte[] kennel = Topic.Create("t", WriteOnlyJson.Default.Kennel).Format.Write(new Kennel([new Animal("Tom")]));
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Encoding.UTF8.GetString(loose), Is.EqualTo("""{"content":{"breed":"pug","name":"Rex"}}"""));
            Assert.That(Encoding.UTF8.GetString(kennel), Is.EqualTo("""{"Animals":[{"Name":"Tom"}]}"""));
        }
    }
}
