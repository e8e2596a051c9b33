namespace Compat.Brokers.Requests;

/// <summary>Two observers in the place of one.</summary>
internal sealed class RequestObservers(IRequestObserver first, IRequestObserver second) : IRequestObserver
{
    /// <summary>What tells both; null if there is neither.</summary>
    public static IRequestObserver? Join(IRequestObserver? first, IRequestObserver? second) =>
        first is null ? second : second is null ? first : new RequestObservers(first, second);

    /// <inheritdoc/>
    public bool ReadsFrame { get; } = first.ReadsFrame || second.ReadsFrame;

    /// <inheritdoc/>
    public void OnAnswered(RequestContext request)
    {
        first.OnAnswered(request);
        second.OnAnswered(request);
    }
}
