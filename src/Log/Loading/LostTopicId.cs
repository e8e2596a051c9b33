using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;
using Compat.Wire.Records;

namespace Compat.Log.Loading;

/// <summary>A power failure can keep the records of a new log without its topic id. Their leader epoch then tells whether they are of a deleted topic.</summary>
internal static class LostTopicId
{
    /// <summary>The leader epoch of the first valid batch; null if there is none, or if a user has removed the id's file to have the log adopted.</summary>
    /// <exception cref="IOException">The device fails.</exception>
    public static int? FindLeaderEpoch(IStorage storage, string directory)
    {
        if (!storage.FileExists(Path.Combine(directory, LogFiles.TopicId.Name)))
        {
            return null;
        }

        IEnumerable<string> segments = storage.List(directory)
            .Select(entry => entry.Name)
            .Where(name => name.EndsWith(LogFileNames.LogSuffix, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal);
        foreach (string name in segments)
        {
            using IStorageFile file = storage.Open(Path.Combine(directory, name), StorageOpenMode.Existing);
            if (BatchFinder.Find(file, 0, int.CreateSaturating(file.Length), 0, long.MaxValue) is >= 0 and var position)
            {
                byte[] header = new byte[RecordBatch.HeaderSize];
                file.Read(header, position);
                return RecordBatchHeader.Read(header).PartitionLeaderEpoch;
            }
        }

        return null;
    }
}
