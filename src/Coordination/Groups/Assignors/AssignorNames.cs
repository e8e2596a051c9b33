using Compat.Text.Settings;

namespace Compat.Coordination.Groups.Assignors;

/// <summary>The built-in assignors of one group protocol. A setting may list each by its name or by its class in Apache Kafka.</summary>
public sealed class AssignorNames(params (string Name, string Class)[] assignors)
{
    private const string Package = "org.apache.kafka.coordinator.group.";

    /// <summary>The assignors of consumer groups.</summary>
    public static AssignorNames Consumer { get; } = new(("uniform", Package + "assignor.UniformAssignor"), ("range", Package + "assignor.RangeAssignor"));

    /// <summary>The assignors of streams groups.</summary>
    public static AssignorNames Streams { get; } = new(("sticky", Package + "streams.assignor.StickyTaskAssignor"));

    /// <summary>The rule for a list of these assignors.</summary>
    public ConfigRule Rule => ConfigRule.ListOf(false, false, [.. assignors.Select(assignor => assignor.Name), .. assignors.Select(assignor => assignor.Class)]);

    /// <summary>The names of the listed assignors, each once.</summary>
    public string[] Resolve(IEnumerable<string> listed) =>
        [.. listed.Select(entry => Array.Find(assignors, assignor => assignor.Class == entry).Name ?? entry).Distinct()];
}
