using Compat.Brokers.Clients;
using Compat.Brokers.Faults;
using Compat.Web.Console.Api;
using Compat.Wire;

namespace Compat.Web.Console.Faults;

/// <summary>The faults of all brokers. The brokers of one process share a list. Otherwise each has its own, and the console puts a copy of a fault into each.</summary>
internal sealed class ClusterFaults
{
    /// <summary>The route by which brokers ask each other.</summary>
    public const string PartRoute = "parts/faults";

    private readonly Dictionary<string, int> _indexes = [];

    public List<FaultEntry> All { get; } = [];

    /// <summary>One broker for each list that was read.</summary>
    public List<int> Owners { get; } = [];

    /// <summary>A sentence for each broker that is down or takes no faults.</summary>
    public List<string> Missing { get; } = [];

    /// <summary>The highest id that any list has given.</summary>
    public int LastId { get; private set; }

    /// <summary>The faults that the caller may see; none if faults are off.</summary>
    public static Task<ClusterFaults> ReadIfAllowedAsync(ConsoleCall call) =>
        call.Host.Config.Metrics.AllowsFaults && call.Caller.MayCluster(AclOperation.Describe)
            ? ReadAsync(call)
            : Task.FromResult(new ClusterFaults());

    public static async Task<ClusterFaults> ReadAsync(ConsoleCall call)
    {
        bool isOneList = call.Host.Options.Faults!.IsOfCluster || call.Image.Cluster.Brokers.Count <= 1;
        var faults = new ClusterFaults();
        foreach (BrokerReply reply in isOneList ? [await call.AskAsync(call.Host.NodeId, PartRoute)] : await call.AskAllAsync(PartRoute))
        {
            if (!reply.IsSuccess)
            {
                faults.Missing.Add(reply.ToException().Message);
                continue;
            }

            BrokerFaults part = reply.Read(FaultPeerJson.Default.BrokerFaults);
            faults.Owners.Add(reply.BrokerId);
            faults.LastId = Math.Max(faults.LastId, part.LastId);
            foreach (FaultEntry fault in part.Faults)
            {
                faults.Merge(isOneList ? fault : fault with { Brokers = [reply.BrokerId] });
            }
        }

        return faults;
    }

    /// <summary>This broker's list, without the faults for topics that the caller may not describe.</summary>
    public static BrokerFaults PartOf(FaultList faults, Caller caller) =>
        new(faults.LastId, [.. faults.All.Where(fault => IsVisible(fault, caller)).Select(Describe)]);

    public static bool IsVisible(Fault fault, Caller caller) => fault.Topic is null || caller.MayTopic(AclOperation.Describe, fault.Topic);

    private static FaultEntry Describe(Fault fault) => new(FaultDocument.Of(fault))
    {
        Description = FaultText.Describe(fault),
        Active = !fault.IsOver && !fault.Released.IsCompleted,
    };

    private void Merge(FaultEntry copy)
    {
        string key = $"{copy.Id} {copy.Description}";
        if (!_indexes.TryGetValue(key, out int index))
        {
            _indexes[key] = All.Count;
            All.Add(copy);
            return;
        }

        FaultEntry known = All[index];
        All[index] = known with
        {
            Hits = known.Hits + copy.Hits,
            Active = known.Active || copy.Active,
            Brokers = [.. known.Brokers ?? [], .. copy.Brokers ?? []],
        };
    }
}
