namespace Compat.Schemas.Registry;

/// <summary>What a request does to a subject or to the whole registry.</summary>
public enum RegistryRight
{
    /// <summary>Reads schemas, configs and modes, or refers to a schema.</summary>
    Read,

    /// <summary>Registers a schema.</summary>
    Write,

    /// <summary>Deletes versions.</summary>
    Delete,

    /// <summary>Changes a config or a mode.</summary>
    Configure,
}

/// <summary>The rights of one caller.</summary>
public interface IRegistryAccess
{
    /// <summary>Whether the caller has a right. This runs while the state is locked, once for each item of a list.</summary>
    /// <param name="right">For the whole registry, only <see cref="RegistryRight.Read"/> and <see cref="RegistryRight.Configure"/> occur.</param>
    /// <param name="subject">A subject, as <c>:.context:name</c> outside the default context. Null stands for the whole registry or a whole context.</param>
    bool Allows(RegistryRight right, string? subject);
}
