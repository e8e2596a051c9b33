using Compat.Simulation.Mishaps;
using Compat.Simulation.Nodes;
using Compat.Wire;
using Compat.Wire.Records;

namespace Compat.Simulation.Damage;

/// <summary>Damages the files of one broker.</summary>
internal sealed class Vandal(SimulatedBroker broker, Random random, Story story)
{
    private const string Metadata = "/__cluster_metadata-0/";
    private const int MagicPosition = 16;

    private readonly BrokerFiles _files = new(broker);
    private List<(string Path, byte[] Content)> _copy = [];

    /// <summary>Whether a running broker meets the damage through its files. It keeps the others in memory, or never reads them again.</summary>
    public static bool AffectsRunning(Harm harm) => harm is Harm.ZeroedSegment or Harm.BrokenHeader or Harm.WrongChecksum or Harm.CutSegment;

    /// <summary>Whether the next start notices the damage without reading every record.</summary>
    public static bool IsFoundAtStart(Harm harm) => harm is not (Harm.RunningCopy or Harm.BrokenHeader or Harm.WrongChecksum);

    /// <summary>Makes the backup that a later damage puts back.</summary>
    public void Copy() => _copy = [.. _files.Find("/").Select(path => (path, _files.Read(path)))];

    public void Do(Harm harm, TopicPartition partition)
    {
        story.Tell("nemesis", $"{harm} on {broker.Id}, where it has {partition}");
        string folder = $"/{partition}/";
        switch (harm)
        {
            case Harm.EmptyDisk:
                broker.ReplaceDisks(areBoth: true);
                break;
            case Harm.StoppedCopy or Harm.RunningCopy:
                PutBack();
                break;
            case Harm.MissingFolder:
                broker.Disk.DeleteDirectory($"{SimulatedBroker.FirstDisk}/{partition}");
                break;
            case Harm.ForeignTopicId:
                _files.Write(Pick($"{folder}partition.metadata"), System.Text.Encoding.UTF8.GetBytes($"version: 0\ntopic_id: {Uuid.Create(random)}\n"));
                break;
            case Harm.MissingMetadata:
                broker.Disk.DeleteDirectory(SimulatedBroker.FirstDisk + Metadata.TrimEnd('/'));
                break;
            case Harm.MetadataSegment when _files.Segments(Metadata).Count > 0:
                Spoil(PickSegment(Metadata));
                break;

            // A node that has just fetched a snapshot has all its metadata there.
            case Harm.MetadataSegment or Harm.MetadataSnapshot:
                Spoil(_files.Find(Metadata).Last(path => path.EndsWith(".checkpoint", StringComparison.Ordinal)));
                break;
            case Harm.QuorumState:
                Zero(Pick($"{Metadata}quorum-state"));
                break;
            case Harm.MetaProperties:
                Zero(Pick("/meta.properties"));
                break;
            default:
                DamageSegment(harm, folder);
                break;
        }
    }

    private void DamageSegment(Harm harm, string folder)
    {
        // After a kill, nothing tells of a first or last segment that has gone with all its files.
        List<string> segments = _files.Segments(folder);
        string path = harm == Harm.MissingSegment ? segments[1 + random.Next(segments.Count - 2)] : PickSegment(folder);
        story.Tell("nemesis", $"it is {path}");
        byte[] content = _files.Read(path);
        switch (harm)
        {
            case Harm.MissingRecords:
                broker.Disk.DeleteFile(path);
                break;
            case Harm.MissingSegment:
                broker.DeleteFiles(file => file.StartsWith(path[..^"log".Length], StringComparison.Ordinal));
                break;
            case Harm.CutSegment:
                _files.Write(path, content[..random.Next(content.Length)]);
                break;
            case Harm.ZeroedSegment:
                Zero(path);
                break;
            default:
                _files.Damage(path, harm == Harm.BrokenHeader ? MagicPosition : RecordBatch.HeaderSize);
                break;
        }
    }

    private void PutBack()
    {
        broker.ReplaceDisks(areBoth: true);
        foreach ((string path, byte[] content) in _copy)
        {
            broker.Disk.CreateDirectory(Path.GetDirectoryName(path)!);
            _files.Write(path, content);
        }
    }

    private void Spoil(string path)
    {
        switch (random.Next(3))
        {
            case 0:
                Zero(path);
                break;
            case 1:
                broker.Disk.DeleteFile(path);
                break;
            default:
                _files.Damage(path, RecordBatch.HeaderSize);
                break;
        }
    }

    private void Zero(string path) => _files.Write(path, new byte[_files.Read(path).Length]);

    private string Pick(string text) => _files.Find(text)[0];

    private string PickSegment(string folder)
    {
        List<string> segments = _files.Segments(folder);
        return segments[random.Next(segments.Count)];
    }
}
