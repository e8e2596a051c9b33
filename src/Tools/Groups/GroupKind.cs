using Compat.Client.Admin;

namespace Compat.Tools.Groups;

/// <summary>What differs between the tools for consumer, share and streams groups in the code that they share.</summary>
/// <param name="Type">The group type, which is also the word in messages.</param>
/// <param name="States">The states that <c>--list --state</c> accepts.</param>
/// <param name="TopicOption">The option that names a topic.</param>
/// <param name="AllTopicsOption">The option for all topics of a group.</param>
internal sealed record GroupKind(string Type, string[] States, string TopicOption = "topic", string AllTopicsOption = "all-topics")
{
    public static GroupKind Consumer => new(GroupView.Consumer, ["Assigning", "CompletingRebalance", "Dead", "Empty", "PreparingRebalance", "Reconciling", "Stable"]);

    public static GroupKind Share => new(GroupView.Share, ["Dead", "Empty", "Stable"]);

    public static GroupKind Streams => new(GroupView.Streams, ["Assigning", "Dead", "Empty", "NotReady", "Reconciling", "Stable"], "input-topic", "all-input-topics");

    /// <summary>A type with a capital letter, as Kafka prints it.</summary>
    public static string Title(string type) => type.Length == 0 ? type : char.ToUpperInvariant(type[0]) + type[1..];

    /// <summary>Classic groups are consumer groups unless they have another protocol, as those of Kafka Connect do.</summary>
    public bool Includes(GroupView group) => group.Type == Type || (Type == GroupView.Consumer && group is { Type: GroupView.Classic, Protocol: "" or GroupView.Consumer });
}
