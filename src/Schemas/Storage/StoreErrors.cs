using Compat.Schemas.Registry;

namespace Compat.Schemas.Storage;

/// <summary>Failures of the store, with Confluent's codes. Clients retry them.</summary>
public static class StoreErrors
{
    /// <summary>The HTTP status of all of them.</summary>
    public const int Status = 500;

    /// <summary>The topic cannot be read or written.</summary>
    public static RegistryException Failed(string message) => new(Status, 50001, message);

    /// <summary>A write was not committed in time. It may still take effect.</summary>
    public static RegistryException TimedOut(string message) => new(Status, 50002, message);

    /// <summary>The leader did not answer. The request may have taken effect.</summary>
    public static RegistryException ForwardingFailed(string message) => new(Status, 50003, message);

    /// <summary>The topic has no leader that can be reached.</summary>
    public static RegistryException NoLeader(string message) => new(Status, 50004, message);
}
