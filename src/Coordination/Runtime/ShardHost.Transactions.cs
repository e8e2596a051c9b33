using Compat.Replication.Partitions;
using Compat.Wire;

namespace Compat.Coordination.Runtime;

internal sealed partial class ShardHost
{
    /// <summary>
    /// Ends a transaction in the partition: the marker goes into the log between two turns, as the log is the shard's to write
    /// to, and the shard takes over what it means. Answered with an error code once that is committed.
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
        GiveOut([reply]);
    }

    /// <summary>An answer that is nothing but an error code.</summary>
    private sealed class ErrorReply : Reply<object>
    {
        public override object Failed(ErrorCode error) => error;
    }
}
