using Compat.Brokers.Configuration;
using Compat.Platform.Files;
using Compat.Seeding.Sources;
using Compat.Seeding.Start;
using Microsoft.Extensions.Logging;

namespace Compat.Seeding.Saving;

/// <summary>A restore in the directories of stopped brokers that the caller starts at once, as the test package does.</summary>
public sealed class StoppedRestore(IStorage storage, IReadOnlyList<BrokerConfig> configs, TimeProvider time, ILogger logger)
{
    /// <summary>Writes the undo file, and returns what the start applies. Records that a test has damaged are only a warning.</summary>
    /// <exception cref="BrokerStartException">The file is damaged, or the present state cannot be saved.</exception>
    public PendingRestore Begin(string file, CancellationToken cancellation)
    {
        try
        {
            using StoppedCluster cluster = StoppedCluster.Lock(storage, configs);
            using Stream input = SeedFiles.Open(file);
            var directory = new DataDirectory(storage, cluster.Home, configs, time, cancellation);
            directory.Restore(cluster, new RestoreRequest(RestoreMode.Replace, file, input.CopyTo, AllowsIncomplete: true));
            directory.Warnings.ForEach(line => SeedLog.Write(logger, LogLevel.Warning, line));
            return new PendingRestore(directory.Files, time);
        }
        catch (Exception e) when (e is SeedException or IOException)
        {
            throw new BrokerStartException(e.Message, e);
        }
    }

    /// <summary>Cancels the restore. Returns what the start applies to get the former state; null if the data is unchanged.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public PendingRestore? RollBack()
    {
        using StoppedCluster cluster = StoppedCluster.Lock(storage, configs);
        var files = new RestoreFiles(storage, cluster.Home);
        cluster.RollBack(files);
        return files.Pending is null ? null : new PendingRestore(files, time);
    }
}
