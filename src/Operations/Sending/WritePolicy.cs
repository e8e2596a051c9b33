namespace Compat.Operations.Sending;

/// <summary>Where the schema ids in an input come from.</summary>
public enum IdOrigin
{
    /// <summary>Any registry, so each id is tested.</summary>
    Unknown,

    /// <summary>A record of the same cluster.</summary>
    SameCluster,

    /// <summary>Another registry, because this one is still being filled.</summary>
    OtherRegistry,

    /// <summary>A test's author, who may send a wrong id on purpose. Ids are neither tested nor replaced.</summary>
    Test,
}

/// <summary>The deliberate differences between the entry points that write records. The defaults are the console's.</summary>
public sealed record WritePolicy
{
    /// <summary>Whether every event must fit its topic's schema. Otherwise the user can allow one that does not.</summary>
    public bool EnforcesSchemas { get; init; }

    /// <summary>Whether the topic's schema is looked up and used only on request.</summary>
    public bool EncodesOnlyOnRequest { get; init; }

    /// <summary>Whether <c>--registry</c> or a similar option requests the topic's schemas, so that values must have one.</summary>
    public bool RequiresValueSchema { get; init; }

    /// <summary>Where the input's schema ids come from.</summary>
    public IdOrigin Ids { get; init; }
}
