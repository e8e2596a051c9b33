using Compat.Brokers.Clients;
using Compat.Brokers.Configuration;
using Compat.Operations.States;
using Compat.Platform.Files;
using Compat.Seeding.Sources;
using Compat.Seeding.Start;
using Compat.Wire.Messages;
using Compat.Wire.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Seeding.Saving;

/// <summary>
/// The steps of save and restore on a data directory. A restore is <see cref="Receive"/>, then <see cref="Commit"/> while the brokers are
/// stopped, then <see cref="PendingRestore"/> in their next start.
/// </summary>
/// <param name="storage">The files.</param>
/// <param name="path">The directory of the restore files.</param>
/// <param name="configs">The brokers' settings.</param>
/// <param name="time">The clock.</param>
/// <param name="cancellation">Stops copies and checks.</param>
public sealed class DataDirectory(
    IStorage storage, string path, IReadOnlyList<BrokerConfig> configs, TimeProvider time, CancellationToken cancellation)
{
    private Dictionary<string, int> _formerPartitions = [];
    private RestorePlan? _received;

    /// <summary>Whether the next start applies a restore.</summary>
    public bool HasPendingRestore => Files.Pending is not null;

    internal RestoreFiles Files { get; } = new(storage, path);

    /// <summary>Lines for the user about the steps so far.</summary>
    internal List<string> Warnings { get; } = [];

    /// <summary>Writes frozen logs as a state.</summary>
    /// <exception cref="IOException">Records are missing, a log cannot be read, or the output fails.</exception>
    public static StateReport Save(
        FrozenCluster cluster, Stream output, SaveOptions options, TimeProvider time, CancellationToken cancellation)
    {
        SavedState state = cluster.Describe(options.WithPasswords, cancellation);
        if (!options.AllowsIncomplete)
        {
            cluster.DemandComplete();
        }

        StateWriter.Write(state, output, options.Compression, time.GetUtcNow().ToUnixTimeMilliseconds(), cancellation);
        IEnumerable<string> users = cluster.Image.Retained.Of<UserScramCredentialRecord>().Select(user => user.Name);
        return StateReport.Of(state, cluster.FindGaps())
            .Mention("with the broker's defaults", [.. (state.TopicDefaults ?? []).Select(each => $"{each.Key}={each.Value}")])
            .Mention("without the passwords of", [.. users.Except(state.Credentials.Select(credential => credential.User))]);
    }

    /// <summary>Saves stopped brokers. If a restore is pending, its state is what they have.</summary>
    /// <exception cref="IOException">Records are missing, a log cannot be read, or the output fails.</exception>
    public StateReport Save(StoppedCluster cluster, Stream output, SaveOptions options)
    {
        if (Files.Pending is null)
        {
            using FrozenCluster frozen = cluster.Freeze();
            frozen.Config = configs[0];
            return Save(frozen, output, options, time, cancellation);
        }

        if (Files.Pending == RestoreMode.Add)
        {
            throw StillPending();
        }

        SavedState state = StateReader.Check(OpenPending, cancellation).State;
        if (!options.WithPasswords)
        {
            state.Credentials.Clear();
        }

        using var segments = new StoredSegments(state, OpenPending);
        StateWriter.Write(state, output, options.Compression, time.GetUtcNow().ToUnixTimeMilliseconds(), cancellation);
        return StateReport.Of(state, []);
    }

    /// <summary>Leaves a restore for the next start of stopped brokers.</summary>
    /// <exception cref="IOException">The file is damaged, the present state cannot be saved, or the disk is full.</exception>
    public StateReport Restore(StoppedCluster cluster, RestoreRequest request)
    {
        SavedState next = Receive(request);
        Commit(cluster, request, next);
        if (Files.Phase == RestorePhase.Waiting)
        {
            using FrozenCluster present = cluster.Freeze();
            _received!.Omissions.Predict(present, request.Mode);
        }

        return Report(request.Mode, next, clients: [], _received);
    }

    internal StateReport Report(RestoreMode mode, SavedState next, IReadOnlyList<ClientIdentity> clients, RestorePlan? plan)
    {
        IReadOnlyList<string> leftOut = plan?.LeftOut ?? [];
        List<string> lines = [.. leftOut, .. Warnings, .. ClientAdvice.For(mode, _formerPartitions, next, clients), .. plan?.Warnings ?? []];
        StateReport report = StateReport.Of(next, lines.Distinct()) with { IsPartial = leftOut.Count > 0 };
        if (mode != RestoreMode.Add)
        {
            return report;
        }

        IEnumerable<string> topics = next.Topics.Select(topic => topic.Name).Where(name => name != SchemasTopic.Name);
        return report.Mention("without records and positions for the existing", [.. topics.Where(_formerPartitions.ContainsKey)]);
    }

    /// <summary>Copies a state into the directory and checks all of it. Nothing else changes.</summary>
    internal SavedState Receive(RestoreRequest request)
    {
        if (request.Mode == RestoreMode.Undo)
        {
            // A restore that has changed nothing is cancelled, for which no state is loaded.
            if (Files.Phase == RestorePhase.Waiting)
            {
                return new SavedState();
            }

            if (!storage.FileExists(Files.UndoPath))
            {
                throw new IOException($"There is nothing to undo: no restore has left a former state in {path}.");
            }

            _received = Check(Files.UndoPath, Files.UndoPath, request.Mode);
            return _received.State;
        }

        if (request.Mode == RestoreMode.Add && HasPendingRestore)
        {
            throw StillPending();
        }

        try
        {
            PrivateFileStream.WriteFile(storage, Files.NextPath, request.Copy);
            _received = Check(Files.NextPath, request.Name, request.Mode);
            return _received.State;
        }
        catch
        {
            Files.Recover();
            throw;
        }
    }

    /// <summary>Compares the received state with the present one, and returns the warnings. A refused state is discarded.</summary>
    internal List<string> Compare(Func<FrozenCluster> freeze, RestoreRequest request)
    {
        try
        {
            using FrozenCluster present = freeze();
            return _received?.Compare(present, cancellation) ?? [];
        }
        catch (Exception e) when (e is SeedException or IOException)
        {
            string message = e.Message.Replace(Files.NextPath, request.Name, StringComparison.Ordinal);
            Files.Recover();
            throw new IOException(message, e);
        }
    }

    /// <summary>Saves the present state for an undo, and makes the received one pending.</summary>
    internal void Commit(StoppedCluster cluster, RestoreRequest request, SavedState next)
    {
        try
        {
            cluster.PurgeDeleted();
            if (HasPendingRestore && request.Mode == RestoreMode.Undo)
            {
                UndoPending(cluster, request.AllowsIncomplete);
                return;
            }

            if (HasPendingRestore)
            {
                EnsureCopy(cluster, request.AllowsIncomplete);
                KeepUnappliedUndo();
                Warnings.Add("This restore replaces an earlier one that was waiting for the broker's next start.");
            }
            else
            {
                SavePresent(cluster, request.AllowsIncomplete);
                DemandSpace(cluster, next, request.Mode);
            }

            if (!HasPendingRestore || Files.Phase == RestorePhase.Waiting)
            {
                Warnings.AddRange(Compare(cluster.Freeze, request));
            }

            Files.Commit(request.Mode);
        }
        catch
        {
            Files.Recover();
            throw;
        }
    }

    /// <summary>Makes sure that a file has the data that the pending restore will remove. It overwrites no state.</summary>
    internal void EnsureCopy(StoppedCluster cluster, bool allowsIncomplete)
    {
        // The copy was verified before the first change, and no client has been served since.
        if (Files.Phase is RestorePhase.Applying or RestorePhase.RollingBack)
        {
            return;
        }

        if (cluster.IsSavedIn(Files.UndoPath, cancellation))
        {
            Files.Enter(RestorePhase.Waiting);
            return;
        }

        SavePresent(cluster, allowsIncomplete);
        if (Files.Phase == RestorePhase.Unknown && storage.FileExists(Files.UndoPath))
        {
            // An earlier release may have applied a part of the restore. The undo file is then the only whole state.
            Keep(Files.NextUndoPath, "The data differs from the undo file of the pending restore. The data");
            Files.Enter(RestorePhase.Applying);
            return;
        }

        Keep(Files.UndoPath, "The data has changed since compat restore, and was saved for an undo again. The earlier copy");
        Files.MoveIfExists(Files.NextUndoPath, Files.UndoPath);
        Files.Enter(RestorePhase.Waiting);
    }

    internal void DemandSpace(StoppedCluster cluster, SavedState next, RestoreMode mode)
    {
        using FrozenCluster present = cluster.Freeze();
        RestoreSpace.Demand(storage, cluster.Directories, RestoreSpace.GrowthOf(next, mode, present, configs.Count));
    }

    internal Stream OpenPending() => SeedFiles.Open(Files.PendingPath);

    private void UndoPending(StoppedCluster cluster, bool allowsIncomplete)
    {
        if (Files.Phase == RestorePhase.Unknown)
        {
            EnsureCopy(cluster, allowsIncomplete);
        }
        else if (Files.Phase == RestorePhase.Waiting && !cluster.IsSavedIn(Files.UndoPath, cancellation))
        {
            Keep(Files.UndoPath, "The restore is cancelled, and the data stays as it is. It differs from the undo file, which");
        }

        Files.RollBack(allowsRedo: true);
    }

    // Unlike the file of another restore, the state of an undo exists nowhere else.
    private void KeepUnappliedUndo()
    {
        if (Files.Pending != RestoreMode.Undo || Files.Phase == RestorePhase.RollingBack || !storage.FileExists(Files.PendingPath))
        {
            return;
        }

        using Stream input = OpenPending();
        PrivateFileStream.WriteFile(storage, Files.NextUndoPath, input.CopyTo);
        Keep(Files.NextUndoPath, "The last restore --undo has not been applied. Its state");
    }

    private void Keep(string file, string subject)
    {
        if (storage.FileExists(file))
        {
            string kept = RestoreFiles.NewKeptPath(storage, path);
            Files.MoveIfExists(file, kept);
            Warnings.Add($"{subject} is kept in {kept}. Restore or delete that file.");
        }
    }

    private void SavePresent(StoppedCluster cluster, bool allowsIncomplete)
    {
        try
        {
            using FrozenCluster frozen = cluster.Freeze();
            frozen.Config = configs[0];
            var options = new SaveOptions(CompressionType.Zstd, WithPasswords: true, allowsIncomplete);
            PrivateFileStream.WriteFile(storage, Files.NextUndoPath, output => Save(frozen, output, options, time, cancellation));
            Warnings.AddRange(frozen.FindGaps());
            _formerPartitions = frozen.CountPartitions();
            CheckUndo(allowsIncomplete);
        }
        catch (IOException e)
        {
            storage.DeleteFile(Files.NextUndoPath);
            throw new IOException($"The present state cannot be saved for an undo: {e.Message}", e);
        }
    }

    // A copy that these brokers would refuse is no way back. Clients can create more partitions or ACLs than a load accepts.
    private void CheckUndo(bool allowsIncomplete)
    {
        try
        {
            Check(Files.NextUndoPath, RestoreFiles.UndoName, RestoreMode.Undo);
        }
        catch (IOException e)
        {
            string reason = e.Message.TrimEnd('.');
            if (!allowsIncomplete)
            {
                throw new IOException($"{reason}. Remove the cause, or give restore --allow-incomplete to do without an undo.", e);
            }

            Warnings.Add($"The former state is saved, but restore --undo cannot load it: {reason}.");
        }
    }

    private RestorePlan Check(string file, string name, RestoreMode mode)
    {
        try
        {
            return new RestorePlan(configs, file, mode, time, NullLogger.Instance, cancellation);
        }
        catch (BrokerStartException e)
        {
            throw new IOException(e.Message.Replace(file, name, StringComparison.Ordinal), e);
        }
    }

    private IOException StillPending() => new($"The last restore of {path} has not been applied yet. Start the broker first.");
}
