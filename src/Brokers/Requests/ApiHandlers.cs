using Compat.Wire;

namespace Compat.Brokers.Requests;

/// <summary>Every API that this broker serves. ApiVersions is built from this list, and requests for other APIs are rejected.</summary>
/// <param name="create">Creates the handlers at their first use. They load a seventh of the types of a start, which need not wait for them.</param>
internal sealed class ApiHandlers(Func<IEnumerable<ApiHandler>> create)
{
    private readonly Lazy<Table> _table = new(() => new Table([.. create()]));

    public ApiHandlers(IEnumerable<ApiHandler> handlers)
        : this(() => handlers)
    {
    }

    /// <summary>The handlers of Kafka's APIs, in the order of their keys.</summary>
    public IReadOnlyList<ApiHandler> All => field ??= [.. _table.Value.ByKey.OfType<ApiHandler>()];

    /// <summary>The handlers of the private APIs, which are not advertised.</summary>
    public IEnumerable<ApiHandler> Private => _table.Value.Private.Values;

    /// <summary>Whether the versions that Kafka 4 removed are served.</summary>
    public bool ServesRemovedVersions { get; init; } = true;

    /// <summary>Reports the use of those versions. Optional.</summary>
    public RemovedVersions? Removed { get; init; }

    /// <summary>The oldest version of a handler that clients may use.</summary>
    public short MinVersionOf(ApiHandler handler) => ServesRemovedVersions ? handler.MinVersion : handler.FirstCurrentVersion;

    /// <summary>Whether clients may use a version of a handler.</summary>
    public bool Serves(ApiHandler handler, short version) => version >= MinVersionOf(handler) && version <= handler.MaxVersion;

    /// <summary>The handler of an API; null if this broker does not serve it.</summary>
    public ApiHandler? Find(short key)
    {
        Table table = _table.Value;
        return (uint)key < (uint)table.ByKey.Length ? table.ByKey[key] : table.Private.GetValueOrDefault(key);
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

    private sealed class Table(ApiHandler[] handlers)
    {
        public ApiHandler?[] ByKey { get; } = IndexByKey(Array.FindAll(handlers, handler => !ApiCatalog.IsPrivate(handler.Key)));

        public Dictionary<int, ApiHandler> Private { get; } =
            handlers.Where(handler => ApiCatalog.IsPrivate(handler.Key)).ToDictionary(handler => (int)handler.Key);
    }
}
