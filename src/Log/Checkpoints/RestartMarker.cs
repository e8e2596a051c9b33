using System.Globalization;
using Compat.Platform.Files;
using Compat.Platform.Processes;
using Compat.Wire;

namespace Compat.Log.Checkpoints;

/// <summary>
/// The file <c>.restart</c> marks a directory whose logs were closed cleanly but not flushed. Only the process that wrote it trusts it,
/// because that process has seen no power loss since. Any other one recovers the logs as after a kill.
/// </summary>
/// <param name="BrokerEpoch">The broker epoch; -1 for none.</param>
/// <param name="EndOffsets">The log end offsets above 0.</param>
internal sealed record RestartMarker(long BrokerEpoch, Dictionary<TopicPartition, long> EndOffsets)
{
    public const string FileName = ".restart";

    private static readonly string ProcessToken = Secrets.CreateToken().ToString();

    /// <summary>The marker of a directory; null if it is missing, damaged or from another process.</summary>
    public static RestartMarker? Read(IStorage storage, string directory)
    {
        string path = Path.Combine(directory, FileName);
        if (!storage.FileExists(path) || storage.ReadAllText(path)?.Split('\n') is not [string token, string epoch, .. string[] lines])
        {
            return null;
        }

        if (token != ProcessToken || !long.TryParse(epoch, CultureInfo.InvariantCulture, out long brokerEpoch))
        {
            return null;
        }

        Dictionary<TopicPartition, long> ends = [];
        foreach (string line in lines)
        {
            if (OffsetFile.ParseLine(line.Split(' ')) is not (TopicPartition partition, long end))
            {
                return null;
            }

            ends[partition] = end;
        }

        return new RestartMarker(brokerEpoch, ends);
    }

    /// <summary>Writes the file, without a flush.</summary>
    public void Write(IStorage storage, string directory)
    {
        string[] lines =
        [
            ProcessToken,
            BrokerEpoch.ToString(CultureInfo.InvariantCulture),
            .. EndOffsets.Select(end => string.Create(CultureInfo.InvariantCulture, $"{end.Key.Topic} {end.Key.Partition} {end.Value}")),
        ];
        storage.ReplaceAllText(Path.Combine(directory, FileName), string.Join('\n', lines), flush: false);
    }
}
