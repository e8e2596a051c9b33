using System.Globalization;
using System.Text.RegularExpressions;
using Compat.Simulation.Mishaps;
using Compat.Simulation.Nodes;
using Compat.Simulation.Time;

namespace Compat.Simulation.Damage;

/// <summary>Applies the manual's remedy when the damaged node refuses to start, and starts it again. Any other exit of a node fails the run.</summary>
internal sealed partial class Operator(SimulationContext context, SimulatedBroker victim, Injury injury, Backup backup, Random random)
{
    private const string Refused = "could not start";
    private const int MostExits = 3;

    private readonly TaskCompletionSource _failure = new();
    private int _exits;

    /// <summary>Fails if no remedy applies, and never completes otherwise.</summary>
    public Task Failure => _failure.Task;

    /// <summary>Called after the backup is restored, before the node starts.</summary>
    public Action OnRestored { get; init; } = () => { };

    /// <summary>Watches the nodes from now on.</summary>
    public void Attend()
    {
        // A process ends if it loses a file that it is using.
        int? damagedProcess = victim.IsRunning ? victim.Starts : null;
        foreach (SimulatedBroker broker in context.Brokers)
        {
            broker.OnExit += (_, reason) => OnExit(broker, reason, mayEnd: broker.Starts == damagedProcess);
        }
    }

    [GeneratedRegex(@"truncate (?<path>\S+) to (?<length>\d+) bytes")]
    private static partial Regex Truncation();

    private void OnExit(SimulatedBroker broker, string reason, bool mayEnd)
    {
        if (reason == "stopped")
        {
            return;
        }

        bool isHandled = broker == victim && ++_exits <= MostExits && (reason.StartsWith(Refused, StringComparison.Ordinal) ? TryRemedy(reason) : mayEnd);
        if (isHandled)
        {
            broker.Start();
            return;
        }

        _failure.TrySetException(new SimulationException($"no remedy helps: node {broker.Id} {reason}"));
    }

    private bool TryRemedy(string refusal)
    {
        string name = Path.GetFileName(injury.Path);
        bool isSingle = context.Brokers.Count == 1;

        // Nothing tells a changed id from the disk of another node.
        if (name == "meta.properties" || (isSingle && name == "quorum-state"))
        {
            return Delete(injury.Path);
        }

        if (!isSingle || injury.Partition != DiskCopy.Metadata)
        {
            return false;
        }

        if (Truncation().Match(refusal) is { Success: true } advice && random.Next(2) == 0)
        {
            Truncate(advice.Groups["path"].Value, int.Parse(advice.Groups["length"].Value, CultureInfo.InvariantCulture));
            return true;
        }

        bool isLaterSnapshot = name.EndsWith(".checkpoint", StringComparison.Ordinal) && DiskCopy.OffsetOf(name) > 0;
        if (isLaterSnapshot && refusal.Contains("just delete it", StringComparison.Ordinal) && Delete(injury.Path))
        {
            return true;
        }

        Tell($"restores {backup}");
        backup.Files.PutBack(victim.Disk, SimulatedBroker.FirstDisk);
        OnRestored();
        return true;
    }

    private bool Delete(string path)
    {
        Tell($"deletes {path}");
        return victim.Disk.DeleteFile(path);
    }

    private void Truncate(string segment, int length)
    {
        Tell($"truncates {segment} to {length} bytes");
        var files = new BrokerFiles(victim);
        files.Write(segment, files.Read(segment)[..length]);
        victim.DeleteFiles(path => DiskCopy.IsSegment(path) && string.CompareOrdinal(path, segment) > 0, DiskCopy.FolderOf(DiskCopy.Metadata));
    }

    private void Tell(string what)
    {
        Reach.Mark($"model: the operator {what.Split(' ')[0]} files");
        context.Story.Tell("operator", what);
    }
}
