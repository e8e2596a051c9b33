namespace Compat.Brokers.Requests;

/// <summary>Every API that this broker serves. ApiVersions is built from this list, and requests for other APIs are rejected.</summary>
/// <param name="create">Creates the handlers at their first use. They load a seventh of the types of a start, which need not wait for them.</param>
internal sealed class ApiHandlers(Func<IEnumerable<ApiHandler>> create)
{
    private readonly Lazy<ApiHandler?[]> _byKey = new(() => IndexByKey([.. create()]));

    public ApiHandlers(IEnumerable<ApiHandler> handlers)
        : this(() => handlers)
    {
    }

    /// <summary>The handlers in the order of their keys.</summary>
    public IReadOnlyList<ApiHandler> All => field ??= [.. _byKey.Value.OfType<ApiHandler>()];

    /// <summary>The handler of an API; null if this broker does not serve it.</summary>
    public ApiHandler? Find(short key)
    {
        ApiHandler?[] byKey = _byKey.Value;
        return (uint)key < (uint)byKey.Length ? byKey[key] : null;
    }

    private static ApiHandler?[] IndexByKey(ApiHandler[] handlers)
    {
        var byKey = new ApiHandler?[handlers.Max(handler => (int)handler.Key) + 1];
        foreach (ApiHandler handler in handlers)
        {
            ref ApiHandler? place = ref byKey[(int)handler.Key];
            place = place is null ? handler : throw new ArgumentException($"{handler.Key} has two handlers.", nameof(handlers));
        }

        return byKey;
    }
}
