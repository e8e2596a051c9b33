using Compat.Brokers.Clients;
using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Log.States;
using Compat.Log.Storage;
using Compat.Seeding.Sources;
using Compat.Seeding.Start;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Seeding.Saving;

/// <summary>
/// The steps of save and restore on a data directory. A restore is <see cref="Receive"/>, then <see cref="Commit"/> while the brokers are stopped, then
/// <see cref="ApplyAsync"/> in their next start.
/// </summary>
/// <param name="storage">The files.</param>
/// <param name="path">The first log directory, or with <c>--brokers N</c> its parent.</param>
/// <param name="configs">The brokers' settings.</param>
/// <param name="time">The clock.</param>
public sealed class DataDirectory(IStorage storage, string path, IReadOnlyList<BrokerConfig> configs, TimeProvider time)
{
    private readonly RestoreFiles _files = new(storage, path);

    /// <summary>Whether the next start applies a restore.</summary>
    public bool HasPendingRestore => _files.Pending is not null;

    /// <summary>The topics, partitions and groups of a state, for messages.</summary>
    private static string Summarize(SavedState state) =>
        $"{Wording.Count(state.Topics.Count, "topic")}, {Wording.Count(state.Topics.Sum(topic => topic.Partitions.Count), "partition")} and {Wording.Count(state.Groups.Count, "group")}";

    /// <summary>Writes frozen logs as a state. Returns its summary, followed by a line for each warning.</summary>
    /// <exception cref="IOException">A log cannot be read, or the output fails.</exception>
    public static string Save(FrozenCluster cluster, Stream output, CompressionType compression, bool withPasswords, TimeProvider time, CancellationToken cancellation)
    {
        SavedState state = cluster.Describe(withPasswords, cancellation);
        StateWriter.Write(state, output, compression, time.GetUtcNow().ToUnixTimeMilliseconds(), cancellation);
        return string.Join('\n', [Summarize(state), .. cluster.Warnings]);
    }

    /// <summary>Saves stopped brokers. If a restore is pending, its state is what they have.</summary>
    /// <inheritdoc cref="Save(FrozenCluster, Stream, CompressionType, bool, TimeProvider, CancellationToken)"/>
    public string Save(StoppedCluster cluster, Stream output, CompressionType compression, bool withPasswords)
    {
        if (_files.Pending is null)
        {
            using FrozenCluster frozen = cluster.Freeze();
            return Save(frozen, output, compression, withPasswords, time, CancellationToken.None);
        }

        SavedState state = _files.Pending == RestoreMode.Add ? throw StillPending() : StateReader.ReadState(OpenPending);
        state.Credentials.RemoveAll(_ => !withPasswords);
        using var segments = new StoredSegments(state, OpenPending);
        StateWriter.Write(state, output, compression, time.GetUtcNow().ToUnixTimeMilliseconds());
        return Summarize(state);
    }

    /// <summary>Copies a state into the directory and checks all of it. Nothing else changes. Returns its summary.</summary>
    /// <param name="mode">What the restore does.</param>
    /// <param name="name">What errors call the file.</param>
    /// <param name="copy">Writes the file's bytes. An undo does not call it.</param>
    /// <param name="cancellation">Stops the check.</param>
    /// <exception cref="IOException">The state is damaged or does not suit the broker, or the device is full.</exception>
    public string Receive(RestoreMode mode, string name, Action<Stream> copy, CancellationToken cancellation)
    {
        if (mode == RestoreMode.Undo)
        {
            name = storage.FileExists(_files.UndoPath) ? _files.UndoPath : throw new IOException($"There is nothing to undo: no restore has left a former state in {path}.");
            copy = output => CopyFile(_files.UndoPath, output);
        }
        else if (mode == RestoreMode.Add && _files.Pending is not null)
        {
            throw StillPending();
        }

        try
        {
            Write(_files.NextPath, copy);
            return Summarize(new RestorePlan(configs, _files.NextPath, mode, time, NullLogger.Instance, cancellation).State);
        }
        catch (BrokerStartException e)
        {
            _files.Tidy();
            throw new IOException(e.Message.Replace(_files.NextPath, name, StringComparison.Ordinal), e);
        }
    }

    /// <summary>Saves the present state for an undo, and makes the received one pending. After an error, the brokers start as before.</summary>
    /// <param name="cluster">The stopped brokers; null keeps the state of the last undo.</param>
    /// <param name="mode">What the restore does.</param>
    /// <returns>A line for each thing that the saved state lacks.</returns>
    /// <exception cref="IOException">The present state cannot be saved.</exception>
    public string[] Commit(StoppedCluster? cluster, RestoreMode mode)
    {
        try
        {
            string report = "";

            // An addition that has not been applied has changed nothing since the last saved state.
            if (cluster is not null && _files.Pending != RestoreMode.Add)
            {
                Write(_files.NextUndoPath, output => report = Save(cluster, output, CompressionType.Zstd, withPasswords: true));
            }

            _files.Commit(mode);
            return report.Split('\n')[1..];
        }
        catch (IOException e)
        {
            // The marker may have been replaced before the error, so only a fresh look can tell what to remove.
            _ = new RestoreFiles(storage, path);
            throw new IOException($"The present state cannot be saved for an undo: {e.Message}", e);
        }
    }

    /// <summary>Applies the pending state to started brokers that serve no client yet.</summary>
    /// <exception cref="BrokerStartException">It cannot be applied. It stays pending.</exception>
    public async Task ApplyAsync(IReadOnlyList<Broker> brokers, ILogger logger, CancellationToken stopping)
    {
        try
        {
            RestoreMode mode = _files.Pending ?? throw new InvalidOperationException("No restore is pending.");
            await new RestorePlan(configs, _files.PendingPath, mode, time, logger, stopping).ApplyAsync(brokers, stopping);
            _files.Complete();
        }
        catch (Exception e) when (e is BrokerStartException or SeedException or IOException or UnauthorizedAccessException)
        {
            throw new BrokerStartException($"The restore cannot be applied: {e.Message.TrimEnd('.')}. Each start tries again, and compat restore --undo goes back", e);
        }
    }

    private static void Write(string file, Action<Stream> write)
    {
        using var pending = new PendingFile(file);
        write(pending.Stream);
        pending.Complete();
    }

    private static void CopyFile(string file, Stream output)
    {
        using Stream input = SeedFiles.Open(file);
        input.CopyTo(output);
    }

    private Stream OpenPending() => SeedFiles.Open(_files.PendingPath);

    private IOException StillPending() => new($"The last restore of {path} has not been applied yet. Start the broker first.");
}
