using Compat.Coordination.Transactions;
using Compat.Wire;

namespace Compat.Brokers.Tests.Data;

/// <summary>A transaction coordinator that has every partition in every transaction, until it is told otherwise.</summary>
internal sealed class TestParticipation : ITransactionParticipation
{
    /// <summary>What the coordinator answers.</summary>
    public Func<PartitionsInTransaction, Task<AddPartitionsResult>> Answer { get; set; } = _ => Task.FromResult(new AddPartitionsResult(ErrorCode.None));

    public Task<AddPartitionsResult> AddAsync(PartitionsInTransaction request) => Answer(request);

    public Task<AddPartitionsResult> VerifyAsync(PartitionsInTransaction request) => Answer(request);
}
