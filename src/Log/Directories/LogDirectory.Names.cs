using System.Collections.Concurrent;
using System.Globalization;
using Compat.Wire;

namespace Compat.Log;

/// <content>
/// The names of the logs' directories. Where names that differ only in case are one, as on Windows and macOS, the topics Orders and orders cannot both have
/// theirs: the second one's partitions get zeros before their number, as in <c>Orders-00</c>, which Kafka reads as the same partition.
/// </content>
public sealed partial class LogDirectory
{
    // Stays empty on a case-sensitive file system whose logs all have their usual names.
    private readonly ConcurrentDictionary<TopicPartition, string> _names = new();
    private bool _isCaseIgnored;

    /// <summary>Where the log of a partition is, or will be.</summary>
    internal string PathOfLog(TopicPartition partition) => System.IO.Path.Combine(Path, NameOf(partition));

    /// <summary>A new path for the directory of a log that is deleted or stray.</summary>
    internal string AsidePathOf(TopicPartition partition, LogDirectoryKind kind = LogDirectoryKind.Deleted) =>
        PathOf(LogDirectoryName.Aside(partition, _context.NextUniqueName(), kind));

    /// <summary>Records the name of a log directory that was found at startup.</summary>
    internal void Found(TopicPartition partition, string name)
    {
        if (_isCaseIgnored || name != LogDirectoryName.Of(partition))
        {
            _names[partition] = name;
        }
    }

    // The file was just written in lower case.
    private void DetectCaseInsensitivity() => _isCaseIgnored = Storage.FileExists(PathOf(MetaProperties.FileName.ToUpperInvariant()));

    private string NameOf(TopicPartition partition)
    {
        if (_names.TryGetValue(partition, out string? known))
        {
            return known;
        }

        string usual = LogDirectoryName.Of(partition);
        if (!_isCaseIgnored)
        {
            return usual;
        }

        string name = Storage.DirectoryExists(System.IO.Path.Combine(Path, usual)) ? FreeName(partition, usual) : usual;
        _names[partition] = name;
        return name;
    }

    private string FreeName(TopicPartition partition, string usual)
    {
        string[] names = [.. Storage.List(Path).Select(entry => entry.Name)];
        string name = usual;
        for (string number = partition.Partition.ToString(CultureInfo.InvariantCulture);
            !names.Contains(name) && names.Contains(name, StringComparer.OrdinalIgnoreCase);
            name = $"{partition.Topic}-{number}")
        {
            number = $"0{number}";
        }

        return name;
    }
}
