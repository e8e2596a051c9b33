using Compat.Replication.Metadata;

namespace Compat.Seeding.Declarations;

/// <summary>Settings of a group, of a client-metrics subscription or of all brokers.</summary>
/// <param name="resource">What has the settings.</param>
/// <param name="values">The settings.</param>
/// <param name="origin">Where they are declared.</param>
public sealed class DeclaredSettings(ConfigResource resource, Dictionary<string, string> values, string origin)
{
    /// <summary>What has the settings.</summary>
    public ConfigResource Resource => resource;

    /// <summary>The settings.</summary>
    public Dictionary<string, string> Values => values;

    /// <summary>Where they are declared.</summary>
    public string Origin => origin;
}
