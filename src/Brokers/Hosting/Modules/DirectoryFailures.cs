using Compat.Log;
using Compat.Platform.Background;
using Compat.Replication.Brokers;
using Compat.Replication.Following;

namespace Compat.Brokers.Hosting.Modules;

/// <summary>Decides whether the broker keeps running after a log directory fails.</summary>
internal sealed class DirectoryFailures(NodeContext node, LogManager logs, BrokerLifecycle lifecycle, FollowerFetchers followers)
{
    public void OnOffline(LogDirectory failed)
    {
        if (failed == logs.MetadataDirectory && !failed.IsInPlace)
        {
            // The metadata log's files are still open, but no later start would find new writes to them.
            node.Fail(new IOException($"The metadata log is lost: {failed.Failure!.Message}", failed.Failure));
        }
        else if (logs.Directories.Any(directory => directory.IsOnline))
        {
            // The immediate heartbeat lets other brokers take over its partitions without delay.
            followers.ReleaseFailed();
            lifecycle.SendNow();
            if (lifecycle.IsAdmitted)
            {
                node.Time.StartWork("directory failure timeout", OnFailure.StopNode, () => StopUnlessReportedAsync(failed));
            }
        }
        else
        {
            // If it stayed up, the controller would keep assigning it partitions.
            node.Fail(new IOException($"All log directories have failed, the last one is {failed.Path}: {failed.Failure!.Message}", failed.Failure));
        }
    }

    /// <summary>
    /// Until the controller learns of the failure, this broker leads partitions that it cannot serve (KIP-858). A starting broker
    /// is exempt: it leads nothing, and loading its other logs may take longer than the timeout.
    /// </summary>
    private async Task StopUnlessReportedAsync(LogDirectory failed)
    {
        TimeSpan patience = node.Config.Brokers.LogDirFailureTimeout;
        await Task.Delay(patience, node.Time);
        if (!lifecycle.HasReported(failed.DirectoryId))
        {
            node.Fail(new IOException(
                $"The failure of the log directory {failed.Path} could not be reported to a controller within {patience.TotalSeconds} s (log.dir.failure.timeout.ms)."));
        }
    }
}
