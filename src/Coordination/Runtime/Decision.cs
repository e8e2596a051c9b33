using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>A kind of turn whose response is the decision's result.</summary>
/// <typeparam name="TShard">The shard.</typeparam>
/// <typeparam name="TRequest">The request.</typeparam>
/// <typeparam name="TReply">The response.</typeparam>
/// <param name="name">Its name in log messages.</param>
/// <param name="decide">The decision.</param>
/// <param name="fail">Builds the error response.</param>
internal class Decision<TShard, TRequest, TReply>(
    string name, Func<TShard, TRequest, Turn, TReply> decide, Func<TRequest, ErrorCode, TReply> fail)
    where TReply : class
{
    public string Name { get; } = name;

    public TReply Decide(ICoordinatorShard shard, TRequest request, Turn turn) => decide((TShard)shard, request, turn);

    public TReply Fail(TRequest request, ErrorCode error) => fail(request, error);
}

/// <summary>A decision that changes nothing, so it can be answered while the log accepts no records.</summary>
/// <inheritdoc cref="Decision{TShard, TRequest, TReply}"/>
internal sealed class Query<TShard, TRequest, TReply>(
    string name, Func<TShard, TRequest, Turn, TReply> decide, Func<TRequest, ErrorCode, TReply> fail)
    : Decision<TShard, TRequest, TReply>(name, decide, fail)
    where TReply : class;

/// <summary>A kind of turn whose response may be deferred to a later turn.</summary>
/// <typeparam name="TShard">The shard.</typeparam>
/// <typeparam name="TRequest">The request.</typeparam>
/// <typeparam name="TReply">The response.</typeparam>
/// <param name="name">Its name in log messages.</param>
/// <param name="decide">The decision; it answers the reply or keeps it.</param>
/// <param name="fail">Builds the error response.</param>
internal sealed class WaitingDecision<TShard, TRequest, TReply>(
    string name, Action<TShard, TRequest, Reply<TReply>, Turn> decide, Func<TRequest, ErrorCode, TReply> fail)
    where TReply : class
{
    public string Name { get; } = name;

    public void Decide(ICoordinatorShard shard, TRequest request, Reply<TReply> reply, Turn turn) => decide((TShard)shard, request, reply, turn);

    public TReply Fail(TRequest request, ErrorCode error) => fail(request, error);
}
