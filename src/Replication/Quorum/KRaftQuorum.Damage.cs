using Compat.Platform;
using Compat.Platform.Files;
using Compat.Replication.Metadata;
using Compat.Replication.Quorum.Core;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Replication.Quorum;

/// <content>
/// Damage that a running node finds in its own log or snapshot. A leader resigns, unless it is the only voter. The node's image was built from
/// intact records, so a snapshot of it replaces the damaged files, and no record above that snapshot is removed. Damage in uncommitted records
/// ends when the next leader truncates them.
/// </content>
public sealed partial class KRaftQuorum
{
    private readonly RepeatedFailure _damageReports;
    private readonly RepeatedFailure _rejections;
    private Damage? _damage;
    private bool _isHealingScheduled;

    /// <summary>Asks for a snapshot of the current image. It is called under the quorum's lock, and must not block.</summary>
    internal Action? RequestSnapshot { get; set; }

    private static Backoff HealingRetries => Backoff.FromMilliseconds(100, 10_000);

    // A response that overtakes another one is rejected too, but only once.
    private static TimeSpan RejectionGrace => TimeSpan.FromSeconds(1);

    private bool CanServeLog => _damage is null or { IsReplaced: true };

    private QuorumReply Fill(QuorumReply answer) => answer switch
    {
        FetchLogReply { ReadFrom: { } from } fetch => Fill(fetch, from),
        FetchSnapshotReply { Error: ErrorCode.None } piece => Fill(piece),
        _ => answer,
    };

    private FetchLogReply Fill(FetchLogReply fetch, long from)
    {
        try
        {
            return fetch with { Records = _log.Read(from, fetch.MaxBytes) };
        }
        catch (MetadataException damage)
        {
            OnDamage(from, damage);
            return fetch with { Error = ErrorCode.CorruptMessage };
        }
    }

    private FetchSnapshotReply Fill(FetchSnapshotReply piece)
    {
        try
        {
            return _log.ReadSnapshot(piece);
        }
        catch (MetadataException damage)
        {
            OnDamage(piece.SnapshotId.Offset - 1, damage);

            // Apache Kafka ignores this error code, and would store an empty snapshot. An invalid id makes it start again.
            return piece with { Error = ErrorCode.CorruptMessage, SnapshotId = new OffsetAndEpoch(-1, -1) };
        }
    }

    private bool HasReached(RegisteredNodes nodes, int nodeId, long offset)
    {
        try
        {
            return nodes.HasReached(nodeId, offset);
        }
        catch (MetadataException damage) when (damage.IsDamage)
        {
            // The vote then counts as doubtful, which is safe.
            OnDamage(offset, damage);
            return true;
        }
    }

    private void OnDamage(long offset, MetadataException finding)
    {
        if (CanServeLog || offset > _damage!.Offset)
        {
            _damage = new Damage(Math.Max(offset, _damage?.Offset ?? offset)) { IsLogged = _damage?.IsLogged ?? false };
            BeginHealing(_damage, finding);
        }
        _core.CanDecide = false;
        if (_core.IsLeader && !_core.IsOnlyVoter)
        {
            _core.Resign(_core.Epoch, Now);
        }
    }

    private void BeginHealing(Damage damage, MetadataException finding)
    {
        if (_damageReports.ShouldLog(finding.Message))
        {
            damage.IsLogged = true;
            LogDamaged(_context.Logger, finding.Message, _core.IsOnlyVoter
                ? "This controller writes a snapshot that replaces the damaged file. No other controller has a copy, so do not stop it before that"
                : "This controller gives up leading until a snapshot or another controller has replaced the damaged file");
        }
        try
        {
            // Later records must not share a file with the damage.
            _log.Roll();
        }
        catch (StorageFullException)
        {
            // The snapshot rolls too, once there is space.
        }
        RequestSnapshot?.Invoke();
        ScheduleHealing(damage);
    }

    private void ScheduleHealing(Damage damage)
    {
        if (_isHealingScheduled)
        {
            return;
        }
        _isHealingScheduled = true;
        damage.Attempts++;
        _context.Later.Add(HealingRetries.After(damage.Attempts), RetryHealing);
    }

    // The image may have been behind the damage, or the disk full.
    private void RetryHealing()
    {
        lock (_gate)
        {
            _isHealingScheduled = false;
            if (_damage is { } damage && !_isStopped && !_isDisposed)
            {
                RequestSnapshot?.Invoke();
                ScheduleHealing(damage);
            }
        }
    }

    /// <summary>Deletes what a new snapshot replaces. A damaged segment that also has later records stays until the next snapshot.</summary>
    private void Heal(Damage damage, OffsetAndEpoch snapshot)
    {
        try
        {
            _log.DeleteBeforeLatestSnapshot();
        }
        finally
        {
            OnSnapshotCreated(snapshot);
        }
        lock (_gate)
        {
            damage.IsReplaced = true;
            if (damage == _damage && _log.FirstStoredOffset > damage.Offset)
            {
                EndDamage();
            }
        }

        // The node may stand for election again.
        Step(core => core.Tick(Now));
    }

    private void EndDamage()
    {
        if (_damage is { IsLogged: true })
        {
            LogHealed(_context.Logger, _log.DirectoryPath);
        }
        _damage = null;
    }

    private void ReportLeaderDamage(int leaderId, string problem, TimeSpan grace = default)
    {
        if (_rejections.ShouldLog(problem, grace))
        {
            LogLeaderDamaged(_context.Logger, leaderId, problem);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "{Problem} {Consequence}")]
    private static partial void LogDamaged(ILogger logger, string problem, string consequence);

    [LoggerMessage(Level = LogLevel.Information, Message = "The metadata in {Directory} is whole again")]
    private static partial void LogHealed(ILogger logger, string directory);

    [LoggerMessage(Level = LogLevel.Warning, Message = "This node cannot fetch the metadata, because the copy of controller {LeaderId} is damaged: {Problem}. "
        + "It keeps trying. If that controller does not heal by itself, see its log and restart it")]
    private static partial void LogLeaderDamaged(ILogger logger, int leaderId, string problem);

    /// <param name="offset">The highest offset at which a read has failed. For a snapshot, it is that of the last record.</param>
    private sealed class Damage(long offset)
    {
        public long Offset => offset;

        /// <summary>Whether followers now get a new snapshot instead.</summary>
        public bool IsReplaced { get; set; }

        public bool IsLogged { get; set; }

        public int Attempts { get; set; }
    }
}
