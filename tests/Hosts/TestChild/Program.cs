// A child that behaves as a test wants: the first argument is a way to misbehave before there is a node, the start
// action one for afterwards. With "parent" it is a parent, to be killed.
using NodeGroups;
using TestChild;

if (args is ["hang", ..])
{
    new ManualResetEventSlim().Wait();
}

NodeHost.IsSpawned(args);
return args switch
{
    ["exit", ..] => Misbehaviour.Exit(),
    ["silent", ..] => await Misbehaviour.StaySilentAsync(),
    ["impostor", ..] => await Misbehaviour.PretendAsync(),
    ["crash", ..] => throw new InvalidOperationException("no stock"),
    ["exit-early", ..] => Misbehaviour.ExitWithGrandchild(),
    ["parent", "of-grandchild"] => await ParentProgram.RunWithGrandchildAsync(),
    ["parent", "of-stopped"] => await ParentProgram.RunWithStoppedAsync(),
    ["parent", "of-stubborn"] => await ParentProgram.RunWithStubbornAsync(),
    ["parent", "of-hanging"] => await ParentProgram.RunWithHangingAsync(),
    ["parent", "in-cluster", string seed] => await ParentProgram.RunInClusterAsync(seed),
    ["parent", "until-stopped"] => await ParentProgram.RunUntilStoppedAsync(),
    ["parent", string count] => await ParentProgram.RunAsync(int.Parse(count)),
    ["signalled", ..] => await new SignalledProgram().RunAsync(),
    ["key-for-own-writer"] =>
        await NodeHost.RunAsync(["--create-key"], new NodeHostOptions { Output = TextWriter.Null }),
    _ => await NodeHost.RunAsync(args, StartActions.CreateHost()),
};
