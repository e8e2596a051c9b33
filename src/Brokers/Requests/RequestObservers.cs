namespace Compat.Brokers.Requests;

/// <summary>Combines two observers.</summary>
internal sealed class RequestObservers(IRequestObserver first, IRequestObserver second) : IRequestObserver
{
    /// <summary>An observer that notifies both; null if both are null.</summary>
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
