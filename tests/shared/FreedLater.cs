namespace Compat.Tests;

/// <summary>
/// Frees a consumer of librdkafka at the end of a scope, and does not wait for it: after a broker was away that may take for ever (its issue 4674), though
/// the consumer does nothing more.
/// </summary>
/// <param name="consumer">The consumer.</param>
internal sealed class FreedLater(IDisposable consumer) : IDisposable
{
    public void Dispose() => new Thread(consumer.Dispose) { IsBackground = true }.Start();
}
