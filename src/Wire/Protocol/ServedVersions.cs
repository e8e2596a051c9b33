namespace Compat.Wire;

/// <summary>
/// The versions of an API that a handler implements. Each request has a generated member such as <c>HeartbeatRequest.UpToV4</c>. Its name changes when
/// the schema page gets a new version, so the handler does not compile until it is updated.
/// </summary>
/// <typeparam name="TRequest">The API's request.</typeparam>
/// <typeparam name="TResponse">The API's response.</typeparam>
public readonly struct ServedVersions<TRequest, TResponse>
{
    internal ServedVersions(short min, short max) => (Min, Max) = (min, max);

    /// <summary>The first version.</summary>
    public short Min { get; }

    /// <summary>The last version.</summary>
    public short Max { get; }

    /// <summary>The same range with a later first version.</summary>
    public ServedVersions<TRequest, TResponse> From(short min) => new(min, Max);
}
