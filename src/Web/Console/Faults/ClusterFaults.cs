using System.Text.Json;
using Compat.Brokers.Faults;
using Compat.Web.Console.Api;
using Compat.Wire;

namespace Compat.Web.Console.Faults;

/// <summary>A fault, or the same fault with the same id on several brokers.</summary>
internal sealed class FaultEntry(JsonElement first)
{
    public int Id { get; } = first.GetProperty("id").GetInt32();

    public string Description { get; } = first.RequiredText("description");

    public long Hits { get; private set; }

    public bool IsActive { get; private set; }

    /// <summary>The brokers that have a copy of their own; empty if all brokers share one list.</summary>
    public List<int> Brokers { get; } = [];

    public bool IsOn(int broker) => Brokers.Count == 0 || Brokers.Contains(broker);

    public void Add(JsonElement copy) => (Hits, IsActive) = (Hits + copy.GetProperty("hits").GetInt32(), IsActive || copy.Flag("active"));

    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        foreach (JsonProperty member in first.EnumerateObject())
        {
            if (member.Name is not ("hits" or "active"))
            {
                member.WriteTo(json);
            }
        }

        json.WriteNumber("hits", Hits);
        json.WriteBoolean("active", IsActive);
        if (Brokers.Count > 0)
        {
            json.WriteNumbers("brokers", Brokers);
        }

        json.WriteEndObject();
    }
}

/// <summary>The faults of all brokers. The brokers of one process share a list. Otherwise each has its own, and the console puts a copy of a fault into each.</summary>
internal sealed class ClusterFaults
{
    /// <summary>The route by which brokers ask each other.</summary>
    public const string PartRoute = "parts/faults";

    public List<FaultEntry> All { get; } = [];

    /// <summary>One broker for each list that was read.</summary>
    public List<int> Owners { get; } = [];

    /// <summary>A sentence for each broker that is down or takes no faults.</summary>
    public List<string> Missing { get; } = [];

    /// <summary>The highest id that any list has given.</summary>
    public int LastId { get; private set; }

    /// <summary>The faults that the caller may see; none if faults are off.</summary>
    public static Task<ClusterFaults> ReadIfAllowedAsync(ConsoleCall call) =>
        call.Host.Config.Metrics.AllowsFaults && call.Caller.MayCluster(AclOperation.Describe) ? ReadAsync(call) : Task.FromResult(new ClusterFaults());

    public static async Task<ClusterFaults> ReadAsync(ConsoleCall call)
    {
        bool isOneList = call.Host.Options.Faults!.IsOfCluster || call.Image.Cluster.Brokers.Count <= 1;
        var faults = new ClusterFaults();
        Dictionary<string, FaultEntry> known = [];
        foreach (BrokerReply reply in isOneList ? [await call.AskAsync(call.Host.NodeId, PartRoute)] : await call.AskAllAsync(PartRoute))
        {
            if (!reply.IsSuccess)
            {
                faults.Missing.Add(reply.ToException().Message);
                continue;
            }

            faults.Owners.Add(reply.BrokerId);
            faults.LastId = Math.Max(faults.LastId, reply.Json.GetProperty("lastId").GetInt32());
            foreach (JsonElement fault in reply.Json.Items("faults"))
            {
                var entry = new FaultEntry(fault);
                string key = $"{entry.Id} {entry.Description}";
                if (known.TryAdd(key, entry))
                {
                    faults.All.Add(entry);
                }

                known[key].Add(fault);
                if (!isOneList)
                {
                    known[key].Brokers.Add(reply.BrokerId);
                }
            }
        }

        return faults;
    }

    /// <summary>Writes this broker's list, without the faults for topics that the caller may not describe.</summary>
    public static void WritePart(Utf8JsonWriter json, FaultList faults, Caller caller)
    {
        json.WriteNumber("lastId", faults.LastId);
        json.WriteObjects("faults", faults.All.Where(fault => IsVisible(fault, caller)), fault =>
        {
            FaultDocument.WriteMembers(json, fault);
            json.WriteString("description", FaultText.Describe(fault));
            json.WriteBoolean("active", !fault.IsOver && !fault.Released.IsCompleted);
        });
    }

    public static bool IsVisible(Fault fault, Caller caller) => fault.Topic is null || caller.MayTopic(AclOperation.Describe, fault.Topic);
}
