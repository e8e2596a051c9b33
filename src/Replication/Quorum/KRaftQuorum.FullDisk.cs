using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Quorum;

/// <content>
/// A full disk. Appends as the leader are refused, and a leader resigns unless it is the only voter. If a vote, fetched records or a snapshot do
/// not fit, the node is suspended, as if its process was paused: it sends no message that depends on unwritten state. The other
/// nodes continue without it, and it resumes where it stopped.
/// </content>
public sealed partial class KRaftQuorum
{
    private static readonly TimeSpan SpaceRetry = TimeSpan.FromMilliseconds(250);

    private volatile bool _isSuspended;
    private long _resumedAt;
    private int _guesses;

    /// <summary>Whether this node takes no part in the quorum because its disk is full.</summary>
    public bool IsSuspended => _isSuspended;

    /// <summary>The timestamp until which this node missed cluster changes; <see cref="long.MaxValue"/> while its disk is full.</summary>
    public long MetadataStaleUntil => _isSuspended ? long.MaxValue : Volatile.Read(ref _resumedAt);

    /// <summary>The leader. A suspended node learns of no elections, so each call then returns the next of the other possible leaders.</summary>
    public LeaderAndEpoch GuessLeader()
    {
        lock (_gate)
        {
            if (!_isSuspended)
            {
                _guesses = 0;
                return _leader;
            }
            int[] others = [.. _core.Voters.NodeIds.Prepend(_core.Leader.LeaderId).Where(id => id >= 0 && id != NodeId).Distinct()];
            return others.Length == 0 ? _leader : new LeaderAndEpoch(others[_guesses++ % others.Length], _leader.Epoch);
        }
    }

    /// <summary>Appends a proposal to the log before the core knows of it. It returns null on success, or the rejection if the disk is full.</summary>
    private Proposal? Refusal(ReadOnlyMemory<byte> batch, int epoch)
    {
        try
        {
            if (_log.IsFlushRefused)
            {
                throw new StorageFullException("Earlier records cannot be flushed because the disk is full.");
            }
            _log.Append(batch, epoch, isLeader: true);
            return null;
        }
        catch (StorageFullException e)
        {
            LogRefused(_context.Logger, _log.DirectoryPath, e.Message);
        }
        if (_core.IsOnlyVoter)
        {
            return Proposal.NoSpace(epoch);
        }
        _core.Resign(epoch, Now);
        return Proposal.NotLeader(epoch);
    }

    /// <summary>Retries a flush that lacks disk space. Waiting proposals get an unknown outcome, because the delay is unbounded.</summary>
    private void FlushLater()
    {
        _waiters.EndPending(ProposalOutcome.OutcomeUnknown);
        _context.Later.Add(SpaceRetry, _flusher.Signal);
    }

    private void Suspend(StorageFullException cause)
    {
        if (!_isSuspended)
        {
            _isSuspended = true;
            KeepEffects();
            LogSuspended(_context.Logger, _log.DirectoryPath, cause.Message);
            // This node no longer learns of leader changes, so its broker and controller must not rely on the last known leader.
            AnnounceLeader(new LeaderAndEpoch(-1, _leader.Epoch), -1);
            CancelPendingRequests();
            _waiters.EndPending(ProposalOutcome.OutcomeUnknown);
        }
        _timer.Change(SpaceRetry, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Copies the fetched bytes of pending effects, because their frame is released after the response is handled.</summary>
    private void KeepEffects()
    {
        QuorumEffect[] effects = [.. _effects];
        _effects.Clear();
        foreach (QuorumEffect effect in effects)
        {
            _effects.Enqueue(effect switch
            {
                AppendToLog append => append with { Batches = append.Batches.ToArray() },
                StoreSnapshotPiece piece => piece with { Bytes = piece.Bytes.ToArray() },
                _ => effect,
            });
        }
    }

    private void TryResume()
    {
        if (ExecuteEffects() is { } cause)
        {
            Suspend(cause);
            return;
        }
        Volatile.Write(ref _resumedAt, _context.Time.GetTimestamp());
        _isSuspended = false;
        LogResumed(_context.Logger, _log.DirectoryPath);
        if (_core.Leader != _leader)
        {
            // The controller restarts on the whole log, part of which may not be committed yet.
            AnnounceLeader(_core.Leader, _core.IsLeader ? _core.Log.EndOffset - 1 : -1);
        }
        // The core missed any flush that completed during the suspension.
        _wantsFlush = true;
    }

    private void AnnounceLeader(LeaderAndEpoch leader, long epochStartOffset)
    {
        _leader = leader;

        // A sole voter with an empty log has nothing to replay. Its controller's first records then share the flush with the start of the epoch.
        _feed.AddLeader(leader, epochStartOffset == 0 && _core.IsOnlyVoter ? -1 : epochStartOffset);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "This node was elected leader of the metadata quorum in epoch {Epoch}, but is still opening its logs; it resigns so that another node leads")]
    private static partial void LogBusy(ILogger logger, int epoch);

    [LoggerMessage(Level = LogLevel.Error, Message = "The metadata log in {Directory} refused a change: {Reason}")]
    private static partial void LogRefused(ILogger logger, string directory, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "This node is suspended from the metadata quorum until there is disk space in {Directory}: {Reason}")]
    private static partial void LogSuspended(ILogger logger, string directory, string reason);

    [LoggerMessage(Level = LogLevel.Information, Message = "There is disk space in {Directory} again; this node is back in the metadata quorum")]
    private static partial void LogResumed(ILogger logger, string directory);
}
