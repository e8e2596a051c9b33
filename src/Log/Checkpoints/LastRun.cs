using System.Globalization;
using System.Text;
using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Checkpoints;

/// <summary>
/// The file <c>last-run</c> tells what a broker's process has flushed. Apache Kafka and earlier releases leave the file in place, so it
/// counts only while its epoch is that of the broker's latest registration.
/// </summary>
/// <param name="BrokerEpoch">The epoch of the process.</param>
/// <param name="Flushed">The topics of which a power failure takes no acknowledged record.</param>
internal sealed record LastRun(long BrokerEpoch, FlushedTopics Flushed)
{
    public const string FileName = "last-run";

    private const string Version = "1";
    private const string EarlierVersion = "0";
    private const string AllBut = "flushed all but";
    private const string Only = "flushed only";

    /// <summary>Whether release 0.11.0 or earlier wrote it. A transaction's records could then be durable before its coordinator knew of them.</summary>
    public bool IsOfEarlierRelease { get; private init; }

    /// <summary>The file of a directory; null if it is missing, damaged or of another version.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static LastRun? Read(IStorage storage, string directory)
    {
        string? text = storage.ReadAllText(Path.Combine(directory, FileName));
        if (text?.Split('\n') is not [var version, var epoch, var kind, .. var topics, _, ""] || !long.TryParse(epoch, CultureInfo.InvariantCulture, out long brokerEpoch))
        {
            return null;
        }

        var run = new LastRun(brokerEpoch, new FlushedTopics(kind == AllBut, topics.ToHashSet())) { IsOfEarlierRelease = version == EarlierVersion };
        return run.Format() == text ? run : null;
    }

    /// <summary>Replaces the file durably. On a file system that cannot flush, no topic counts as flushed.</summary>
    /// <exception cref="IOException">The device fails or is full.</exception>
    public void Write(IStorage storage, string directory)
    {
        string path = Path.Combine(directory, FileName);
        if (!WriteReplacement(storage, path))
        {
            (this with { Flushed = FlushedTopics.None }).WriteReplacement(storage, path);
        }

        storage.PutReplacementInPlace(path);
        storage.FlushDirectory(directory);
    }

    // Returns whether the flush had an effect.
    private bool WriteReplacement(IStorage storage, string path)
    {
        using IStorageFile file = storage.Open(path + StorageText.TemporarySuffix, StorageOpenMode.Truncate);
        file.Write(Encoding.UTF8.GetBytes(Format()), 0);
        file.Flush();
        return !file.IsFlushUnsupported;
    }

    // Without the checksum, a damaged name would turn an unflushed topic into a flushed one.
    private string Format()
    {
        string epoch = BrokerEpoch.ToString(CultureInfo.InvariantCulture);
        string version = IsOfEarlierRelease ? EarlierVersion : Version;
        string content = string.Join('\n', [version, epoch, Flushed.HasUnlisted ? AllBut : Only, .. Flushed.Listed.Order(StringComparer.Ordinal)]);
        return string.Create(CultureInfo.InvariantCulture, $"{content}\n{Crc32C.Compute(Encoding.UTF8.GetBytes(content)):x8}\n");
    }
}
