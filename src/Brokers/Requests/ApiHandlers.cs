namespace Compat.Brokers.Requests;

/// <summary>Every API that this broker serves. ApiVersions is built from this list, and requests for other APIs are rejected.</summary>
internal sealed class ApiHandlers
{
    private readonly ApiHandler?[] _byKey;

    public ApiHandlers(IEnumerable<ApiHandler> handlers)
    {
        ApiHandler[] all = [.. handlers];
        _byKey = new ApiHandler?[all.Max(handler => (int)handler.Key) + 1];
        foreach (ApiHandler handler in all)
        {
            ref ApiHandler? place = ref _byKey[(int)handler.Key];
            place = place is null ? handler : throw new ArgumentException($"{handler.Key} has two handlers.", nameof(handlers));
        }

        All = [.. _byKey.OfType<ApiHandler>()];
    }

    /// <summary>The handlers in the order of their keys.</summary>
    public IReadOnlyList<ApiHandler> All { get; }

    /// <summary>The handler of an API; null if this broker does not serve it.</summary>
    public ApiHandler? Find(short key) => (uint)key < (uint)_byKey.Length ? _byKey[key] : null;
}
