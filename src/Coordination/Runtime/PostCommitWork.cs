namespace Compat.Coordination.Runtime;

/// <summary>
/// Work outside a shard that follows from its records, such as notifying other brokers. It starts when all records that its turn saw are
/// committed, and is retried until it succeeds. After a reload, here or on another leader, <see cref="ICoordinatorShard.ResumeAfterLoad"/>
/// schedules it again unless the log shows that it finished. The work must therefore be idempotent.
/// </summary>
internal abstract class PostCommitWork
{
    /// <summary>Its name in log messages.</summary>
    public abstract string Name { get; }

    /// <summary>Does the work, concurrently with the shard's turns. It must not touch the shard.</summary>
    /// <param name="stopped">Cancelled when the shard is dropped or another broker leads.</param>
    public abstract Task RunAsync(CancellationToken stopped);

    /// <summary>Applies the result in a turn of the same shard, usually with a record that marks the work as done.</summary>
    public virtual void Finish(Turn turn)
    {
    }
}
