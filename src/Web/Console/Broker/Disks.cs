using Compat.Platform.Files;
using Compat.Web.Console.Api;
using Compat.Web.Console.Problems;
using Compat.Wire;

namespace Compat.Web.Console.Broker;

/// <summary>The log directories of the brokers. As with DescribeLogDirs, they need the right to describe the cluster.</summary>
internal static class Disks
{
    public const string Route = "broker-disks";

    private const string Offline = "offline";
    private const string Full = "full";
    private const string NearlyFull = "nearly full";

    /// <summary>A disk counts as full for this long after it refused a write.</summary>
    private const int RefusalSeconds = 15;

    /// <summary>A disk is nearly full below this many bytes, or a 20th of its size if that is less.</summary>
    private const long LowBytes = 256 << 20;

    /// <summary>Describes this broker's directories.</summary>
    public static Task AnswerAsync(ConsoleCall call)
    {
        call.Caller.DemandCluster(AclOperation.Describe);
        List<Disk> disks = [];
        foreach (var directory in call.Host.Logs.Directories)
        {
            StorageVolume volume = directory.IsOnline ? directory.Volume() : new StorageVolume(-1, -1);
            string? refusal = call.Host.Logs.RecentRefusal(directory, TimeSpan.FromSeconds(RefusalSeconds));
            bool isKnown = volume is { TotalBytes: > 0, UsableBytes: >= 0 };
            long? size = isKnown ? volume.TotalBytes : null;
            long? free = isKnown ? volume.UsableBytes : null;
            string state = directory switch
            {
                { IsOnline: false } => Offline,
                _ when refusal is not null => Full,
                _ when free < Math.Min(LowBytes, volume.TotalBytes / 20) => NearlyFull,
                { IsCordoned: true } => "cordoned",
                _ => "online",
            };
            disks.Add(new Disk(directory.FullPath, size, free, state, directory.Failure?.Message ?? refusal));
        }

        return call.ReplyAsync(new DiskList(disks), BrokerJson.Default.DiskList);
    }

    public static async Task<List<Problem>> FindProblemsAsync(ConsoleCall call)
    {
        List<Problem> problems = [];
        foreach (BrokerReply reply in call.Caller.MayCluster(AclOperation.Describe) ? await call.AskAllAsync(Route) : [])
        {
            if (!reply.IsSuccess)
            {
                continue;
            }

            IReadOnlyList<Disk> disks = reply.Read(BrokerJson.Default.DiskList).Disks;
            problems.AddRange(disks
                .Where(disk => disk.State is Offline or Full or NearlyFull)
                .Select(disk => Describe(disk, reply.BrokerId)));
        }

        return problems;
    }

    private static Problem Describe(Disk disk, int brokerId)
    {
        string reason = disk.Reason?.TrimEnd('.') ?? "";
        string link = BrokerProblems.LinkTo(brokerId);
        string state = disk.State switch
        {
            Offline => $"is offline: {reason}",
            Full => $"is full and refuses writes: {reason}",
            _ => $"has only {disk.Free >> 20} MiB free",
        };
        string remedy = disk.State == Offline
            ? "Repair the disk and restart the broker."
            : "Free space on its disk, empty or delete a topic, or lower retention.bytes.";
        bool hasFailed = disk.State != NearlyFull;
        return new Problem($"The log directory {disk.Path} of broker {brokerId} {state}.", remedy, link)
        {
            Severity = hasFailed ? Severity.Outage : Severity.Warning,
            Code = "disk",
            Id = hasFailed ? link : null,
            Names = [new LinkedName($"broker {brokerId}", link)],
        };
    }
}
