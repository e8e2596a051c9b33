using System.Text.Json;
using Compat.Platform.Files;
using Compat.Web.Console.Api;
using Compat.Web.Console.Problems;
using Compat.Wire;

namespace Compat.Web.Console.Broker;

/// <summary>The log directories of the brokers. As with DescribeLogDirs, they need the right to describe the cluster.</summary>
internal static class Disks
{
    public const string Route = "broker-disks";

    /// <summary>A disk counts as full for this long after it refused a write.</summary>
    private const int RefusalSeconds = 15;

    /// <summary>A disk is nearly full below this many bytes, or a 20th of its size if that is less.</summary>
    private const long LowBytes = 256 << 20;

    /// <summary>Describes this broker's directories.</summary>
    public static Task AnswerAsync(ConsoleCall call) => call.ReplyAsync(json =>
    {
        call.Caller.DemandCluster(AclOperation.Describe);
        json.WriteObjects("disks", call.Host.Logs.Directories, directory =>
        {
            StorageVolume volume = directory.IsOnline ? directory.Volume() : new StorageVolume(-1, -1);
            string? refusal = call.Host.Logs.RecentRefusal(directory, TimeSpan.FromSeconds(RefusalSeconds));
            bool isKnown = volume is { TotalBytes: > 0, UsableBytes: >= 0 };
            json.WriteString("path", directory.FullPath);
            json.WriteNumberOrNull("size", isKnown ? volume.TotalBytes : null);
            json.WriteNumberOrNull("free", isKnown ? volume.UsableBytes : null);
            json.WriteString("state", !directory.IsOnline ? "offline"
                : refusal is not null ? "full"
                : isKnown && volume.UsableBytes < Math.Min(LowBytes, volume.TotalBytes / 20) ? "nearly full"
                : directory.IsCordoned ? "cordoned" : "online");
            json.WriteString("reason", directory.Failure?.Message ?? refusal);
        });
    });

    public static async Task<List<Problem>> FindProblemsAsync(ConsoleCall call)
    {
        List<Problem> problems = [];
        foreach (BrokerReply reply in call.Caller.MayCluster(AclOperation.Describe) ? await call.AskAllAsync(Route) : [])
        {
            if (!reply.IsSuccess)
            {
                continue;
            }

            foreach (JsonElement disk in reply.Json.Items("disks"))
            {
                string subject = $"The log directory {disk.Text("path")} of broker {reply.BrokerId}";
                string reason = disk.Text("reason")?.TrimEnd('.') ?? "";
                string link = $"broker/{reply.BrokerId}";
                const string FreeSpace = "Free space on its disk, empty or delete a topic, or lower retention.bytes.";
                problems.AddRange(disk.Text("state") switch
                {
                    "offline" => [new Problem($"{subject} is offline: {reason}.", "Repair the disk and restart the broker.", link)],
                    "full" => [new Problem($"{subject} is full and refuses writes: {reason}.", FreeSpace, link)],
                    "nearly full" => [new Problem($"{subject} has only {disk.Number("free") >> 20} MiB free.", FreeSpace, link)],
                    _ => [],
                });
            }
        }

        return problems;
    }
}
