using Compat.Load.Workloads;

namespace Compat.Load.Tests.Workloads;

public class LedgerTests
{
    /// <summary>Records 0 and 1 are acknowledged, the outcome of 2 is unknown, and 3 is aborted.</summary>
    [Theory]
    [InlineData(new[] { 1, 0 }, null)]
    [InlineData(new[] { 0, 1, 2 }, null)]
    [InlineData(new[] { 0 }, "lost records: 1 (ids 1)")]
    [InlineData(new[] { 0, 1, 1 }, "duplicated records: 1 (ids 1)")]
    [InlineData(new[] { 0, 0 }, "lost records: 1 (ids 1); duplicated records: 1 (ids 0)")]
    [InlineData(new[] { 0, 1, 2, 2 }, "duplicated records: 1 (ids 2)")]
    [InlineData(new[] { 0, 1, 3 }, "visible records of aborted transactions: 1 (ids 3)")]
    [InlineData(new[] { 0, 1, 4, -2 }, "records that this test did not send: 2")]
    public void The_check_compares_the_topic_with_the_outcomes(int[] stored, string? expected)
    {
        var ledger = new Ledger();
        ledger.Acknowledge(ledger.Add());
        ledger.Acknowledge(ledger.Add());
        ledger.Add();
        ledger.Abort(ledger.Add());

        Assert.Equal(expected?.Split("; ") ?? [], ledger.Check(stored));
    }
}
