using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Coordination.Runtime;

internal sealed partial class ShardHost
{
    /// <summary>
    /// Ends a transaction in the partition. Only the shard may write to its log, so the marker is appended between two turns and
    /// then applied. Completes with an error code once the marker is committed.
    /// </summary>
    public Task<object> EndTransactionAsync(TransactionEnd end)
    {
        var reply = new ErrorReply();
        Post(new HostTurn(() => EndTransaction(end, reply)));
        return reply.Task;
    }

    private void EndTransaction(in TransactionEnd end, ErrorReply reply)
    {
        if (_shard is not { } shard)
        {
            reply.Fail(_unavailable);
            return;
        }

        ErrorCode error = _log!.EndTransaction(end);
        if (error != ErrorCode.None)
        {
            reply.Fail(error);
            return;
        }

        shard.ApplyTransactionEnd(end.ProducerId, end.IsCommitted);
        reply.Decide(ErrorCode.None);
        ReleaseWhenCommitted([reply]);
    }

    /// <summary>A reply that consists only of an error code.</summary>
    private sealed class ErrorReply : Reply<object>
    {
        public override object Failed(ErrorCode error) => error;
    }
}
