namespace Compat.Text.Settings;

/// <summary>The kind of resource that has a setting.</summary>
public enum ConfigScope
{
    /// <summary>A broker, or one of its listeners.</summary>
    Broker,

    /// <summary>A topic.</summary>
    Topic,

    /// <summary>A group.</summary>
    Group,

    /// <summary>A broker, whose value a group can override.</summary>
    BrokerAndGroup,
}
