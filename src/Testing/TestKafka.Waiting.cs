using System.Runtime.CompilerServices;
using Compat.Testing.Cluster;
using Compat.Testing.Records;

namespace Compat.Testing;

/// <summary>Waits for arbitrary conditions.</summary>
public sealed partial class TestKafka
{
    /// <summary>
    /// Waits for a condition, for example on <see cref="Traffic"/> or the application under test: <c>kafka.WaitUntilAsync(() => handler.Received.Count ==
    /// 2)</c>.
    /// </summary>
    /// <param name="condition">The condition. It is polled every few milliseconds.</param>
    /// <param name="within">How long to wait; 30 seconds by default.</param>
    /// <param name="what">The condition's description in a failure; by default its source text.</param>
    /// <exception cref="KafkaAssertionException">The condition did not become true in time.</exception>
    public Task WaitUntilAsync(Func<bool> condition, TimeSpan? within = null, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        WaitUntilAsync(() => Task.FromResult(condition()), within, what);

    /// <inheritdoc cref="WaitUntilAsync(Func{bool}, TimeSpan?, string)"/>
    public async Task WaitUntilAsync(Func<Task<bool>> condition, TimeSpan? within = null, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        var patience = new Patience(within);
        if (!await patience.UntilAsync(condition, what))
        {
            throw Fail($"Not true {patience}: {what}\n{await ClusterReport.CreateAsync(this)}", hasReport: true);
        }

        Consumers.Inputs.NoteWait();
    }
}
