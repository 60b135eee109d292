using System.Globalization;
using System.Runtime.InteropServices;
using NodeGroups.Runtime;
using NodeGroups.Values;

namespace NodeGroups;

/// <summary>Builds a <see cref="NodeStatus"/> from the current state of a node's parts.</summary>
internal static class StatusReader
{
    public static NodeStatus Read(Node node, int callbacks)
    {
        (int processId, long used, long total) = node.Runtime.Platform.ReadStatistics();
        IReadOnlyList<GroupName> groups = node.Groups.Names;
        return new NodeStatus
        {
            Id = node.Id,
            Name = node.Name,
            Address = node.Address,
            Uptime = node.Runtime.Uptime,
            ProcessId = processId,
            RuntimeVersion = RuntimeInformation.FrameworkDescription,
            Version = AssemblyVersions.Library,
            ApplicationVersion = node.Context.Options.ApplicationVersion ?? AssemblyVersions.Application,
            HeapUsedBytes = used,
            HeapTotalBytes = total,
            Groups = groups,
            Methods = node.Methods,
            HeldGroups = [.. groups.Select(node.Context.Groups.Find).Where(state => state is { IsHeld: true })
                .Select(state => Describe(state!, node.Values))],
            OfferedServices = node.Catalogue.Offered,
            Services = node.Catalogue.Active,
            Schedules = node.Ledgers.Schedules,
            Callbacks = callbacks,
            Children =
            [
                .. node.Children.Select(child => new ChildStatus(
                    child.Id, child.Name, child.Address, child.ProcessId)),
            ],
            MemberKeys = node.Measured.CountKeys().ToDictionary(static key => key.KeyId, static key => (int)key.Count),
            AcceptedKeys = node.Context.Transport.AcceptedKeys,
            Refusals = node.Context.Transport.Refusals,
            DataFolderProblem = node.Values.Store?.Problem,
            RejectedSettings = node.Values.Report.RejectedSettings,
            HeldKeys = node.Context.CountHeldKeys?.Invoke() ?? 0,
            FailingWork = node.Context.OwnedWork.FindFailing(),
            SlowMembers = [.. node.Measured.SlowMembers],
            Totals = node.Measured.ReadTotals(used, total),
        };
    }

    private static HeldGroup Describe(GroupState state, ValueKeeper keeper)
    {
        GroupKind kind = state.Name.IsReserved ? GroupKind.BuiltIn
            : state.IsJoined ? GroupKind.Live
            : GroupKind.Defined;
        GroupOptions options = state.Options;
        return new HeldGroup(
            state.Name, kind, state.View.Members.Count, options.Strategy.ToString(), options.Fanout.ToString())
        {
            RumorsLost = state.Counters?.RumorsLost ?? 0,
            RumorsRepaired = state.Counters?.RumorsRepaired ?? 0,
            Values = keeper.Find(state.Name) is { } values ? Describe(values.Copy, keeper.Store is not null) : null,
        };
    }

    // The digest is text, because JavaScript would round a number of 64 bits.
    private static HeldValues Describe(ValueCopy copy, bool hasStore) => copy.Read(table => new HeldValues(
        table.ValueCount,
        table.ValueBytes,
        table.Digest.ToString("x16", CultureInfo.InvariantCulture),
        copy.IsComplete,
        hasStore));
}
