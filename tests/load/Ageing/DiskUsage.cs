namespace Compat.Load.Ageing;

/// <summary>The files in the log directory of a running broker.</summary>
internal sealed record DiskUsage(int Files, long Bytes, InternalTopicSize[] InternalTopics)
{
    private static readonly string[] TopicNames = ["__consumer_offsets", "__transaction_state", InternalTopicSize.ShareState];

    public bool IsWithinLimits => InternalTopics.All(topic => topic.IsWithinLimit);

    /// <summary>Returns null while the broker replaces or deletes files.</summary>
    public static DiskUsage? TryRead(string directory)
    {
        try
        {
            var files = new DirectoryInfo(directory).GetFiles("*", SearchOption.AllDirectories);
            if (files.Any(file => file.Extension is ".cleaned" or ".swap"))
            {
                return null;
            }

            return new DiskUsage(files.Length, files.Sum(file => file.Length), [.. TopicNames.Select(name => InternalTopicSize.Of(name, files))]);
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }
}
