namespace Compat.Coordination.Runtime;

/// <summary>
/// Work outside a shard that its records call for, such as telling other brokers. It starts when everything is committed that its turn saw, and
/// runs again until it succeeds. When the shard is loaded again, here or by another leader, <see cref="ICoordinatorShard.ResumeAfterLoad"/> leaves
/// the same work for whatever is not finished by the log. So work must do no harm when it is done twice.
/// </summary>
internal abstract class PostCommitWork
{
    /// <summary>What log messages call it.</summary>
    public abstract string Name { get; }

    /// <summary>Does the work, beside the shard's turns; it must not touch the shard.</summary>
    /// <param name="stopped">Cancelled when the shard is dropped or another broker leads.</param>
    public abstract Task RunAsync(CancellationToken stopped);

    /// <summary>Takes over the result in a turn of the same shard, as a rule by a record that says the work is done.</summary>
    public virtual void Finish(Turn turn)
    {
    }
}
