using System.Runtime.CompilerServices;
using Compat.Testing.Cluster;
using Compat.Testing.Records;

namespace Compat.Testing;

/// <summary>Waiting for what no assertion is about.</summary>
public sealed partial class TestKafka
{
    /// <summary>
    /// Waits until something is true, of <see cref="Traffic"/> or of the application under test: <c>kafka.WaitUntilAsync(() => handler.Received.Count == 2)</c>.
    /// </summary>
    /// <param name="condition">What should become true. It is asked again every few milliseconds.</param>
    /// <param name="within">How long to wait; 30 seconds unless it is said.</param>
    /// <param name="what">How a failure names the condition; its source text unless it is said.</param>
    /// <exception cref="KafkaAssertionException">It has not become true.</exception>
    public Task WaitUntilAsync(Func<bool> condition, TimeSpan? within = null, [CallerArgumentExpression(nameof(condition))] string what = "") =>
        WaitUntilAsync(() => Task.FromResult(condition()), within, what);

    /// <inheritdoc cref="WaitUntilAsync(Func{bool}, TimeSpan?, string)"/>
    public async Task WaitUntilAsync(Func<Task<bool>> condition, TimeSpan? within = null, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        var patience = new Patience(within);
        if (!await patience.UntilAsync(condition))
        {
            throw new KafkaAssertionException($"Not true {patience}: {what}\n{Report.Requests(Traffic)}");
        }
    }
}
