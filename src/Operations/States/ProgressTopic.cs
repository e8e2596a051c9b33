using System.Text;
using Compat.Wire;

namespace Compat.Operations.States;

/// <summary>The topic in which redrive stores its progress. A copy of a dead-letter topic is incomplete without it.</summary>
internal static class ProgressTopic
{
    public const string Name = "__redriven_dead_letters";

    public static TopicPartition Partition => new(Name, 0);

    /// <summary>The dead-letter topic that a key of the progress names.</summary>
    public static string TopicOf(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(key).Split('/')[0];

    public static bool IsNeededBy(SavedTopic saved) =>
        bool.TryParse(saved.Settings.GetValueOrDefault("errors.deadletterqueue.group.enable"), out bool isEnabled) && isEnabled;
}
