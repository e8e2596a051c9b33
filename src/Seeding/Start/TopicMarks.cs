using Compat.Brokers.Hosting;
using Compat.Platform.Files;

namespace Compat.Seeding.Start;

/// <summary>
/// The file that names the topics of an unfinished load, one on each line. It is durable before they are created, and removed when their records
/// are durable and before a client is served. So a start that finds it may delete these topics: no client has seen them.
/// </summary>
internal sealed class TopicMarks(BrokerOptions first)
{
    private readonly string _path = SeedHost.MarksPathOf(first.Config);

    public string[] Read() => first.Storage.ReadAllText(_path)?.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? [];

    public void Write(IEnumerable<string> topics) => first.Storage.ReplaceAllText(_path, string.Join('\n', topics) + "\n", flush: !first.IsEphemeral);

    public void Remove()
    {
        // If a loss of power brought the file back, the next start would delete what clients have written.
        if (first.Storage.DeleteFile(_path) && !first.IsEphemeral)
        {
            first.Storage.FlushDirectory(Path.GetDirectoryName(_path)!);
        }
    }
}
