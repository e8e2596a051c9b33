using System.Globalization;
using Compat.Wire;

namespace Compat.Log;

/// <summary>The state of a partition directory.</summary>
public enum LogDirectoryKind
{
    /// <summary>The log of a partition.</summary>
    Current,

    /// <summary>A deleted log. Its files are removed after a delay or at the next startup.</summary>
    Deleted,

    /// <summary>The copy of a log that is moving to this log directory.</summary>
    Future,

    /// <summary>A log that belongs to no topic. It is kept until an administrator deletes it.</summary>
    Stray,
}

/// <summary>Kafka's names for partition directories: <c>topic-0</c>, <c>topic-0.unique-delete</c>.</summary>
public static class LogDirectoryName
{
    private const string DeleteSuffix = "-delete";
    private const string FutureSuffix = "-future";
    private const string StraySuffix = "-stray";

    /// <summary>The longest name that file systems accept.</summary>
    private const int MaxLength = 255;

    /// <summary>The directory of a partition's log.</summary>
    public static string Of(TopicPartition partition) => partition.ToString();

    /// <summary>The name of a directory that is no longer in use. A long topic name is shortened, because it is only informative.</summary>
    /// <param name="partition">Its partition.</param>
    /// <param name="uniqueName">Distinguishes it from other directories of the same partition.</param>
    /// <param name="kind">Why it is out of use: deleted or stray.</param>
    public static string Aside(TopicPartition partition, string uniqueName, LogDirectoryKind kind)
    {
        string suffix = kind == LogDirectoryKind.Stray ? StraySuffix : DeleteSuffix;
        string end = string.Create(CultureInfo.InvariantCulture, $"-{partition.Partition}.{uniqueName}{suffix}");
        return partition.Topic[..Math.Min(partition.Topic.Length, MaxLength - end.Length)] + end;
    }

    /// <summary>The directory name of a future replica; null if the topic name is too long for it.</summary>
    public static string? Future(TopicPartition partition, string uniqueName) =>
        $"{partition}.{uniqueName}{FutureSuffix}" is { Length: <= MaxLength } name ? name : null;

    /// <summary>Parses a directory name; false if it is not a partition directory.</summary>
    public static bool TryParse(string name, out TopicPartition partition, out LogDirectoryKind kind)
    {
        kind = KindOf(name);
        string rest = name;
        if (kind != LogDirectoryKind.Current)
        {
            int dot = name.LastIndexOf('.');
            rest = dot < 0 ? "" : name[..dot];
        }

        int dash = rest.LastIndexOf('-');
        partition = default;
        if (dash <= 0 || !int.TryParse(rest.AsSpan(dash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int index))
        {
            return false;
        }

        partition = new TopicPartition(rest[..dash], index);
        return true;
    }

    private static LogDirectoryKind KindOf(string name)
    {
        if (name.EndsWith(DeleteSuffix, StringComparison.Ordinal))
        {
            return LogDirectoryKind.Deleted;
        }

        if (name.EndsWith(FutureSuffix, StringComparison.Ordinal))
        {
            return LogDirectoryKind.Future;
        }

        return name.EndsWith(StraySuffix, StringComparison.Ordinal) ? LogDirectoryKind.Stray : LogDirectoryKind.Current;
    }
}
