using Compat.Simulation.Choosing;
using Compat.Simulation.Mishaps;
using Compat.Simulation.Nodes;
using Compat.Simulation.Time;
using Compat.Wire;

namespace Compat.Simulation.Damage;

/// <summary>Lets the seed choose a file or folder from the listing of a node's disk, and damages it.</summary>
internal sealed class Vandal(SimulationContext context, SimulatedBroker broker, Random random)
{
    // The last entry of a file often decides more than the others.
    private const int TailBytes = 80;
    private const int Digits = 10;
    private const int BitsPerByte = 8;

    // Segments are one kind among more than twenty, but they have the most places that differ in their effect.
    private static readonly Choice FileKind = new("harm-file", 25, DiskCopy.SegmentSuffix);
    private static readonly Choice Topic = new("harm-topic", 0, "NAME");

    private readonly DiskCopy _before = new(broker.Disk);

    /// <summary>Selects the files that may be hit, in place of the choices.</summary>
    public Func<string, bool>? Target { get; init; }

    /// <summary>Selects the files that must stay as they are.</summary>
    public Func<string, bool> IsSpared { get; init; } = _ => false;

    public Injury Do(Harm harm, Backup backup)
    {
        (string path, string description) = harm is Harm.FolderReturn or Harm.NodeReturn ? Return(harm, backup) : Change(harm);
        var injury = new Injury(harm, path, description, _before, new DiskCopy(broker.Disk));
        context.Story.Tell("nemesis", $"damages {broker.Id}: {injury}");
        return injury;
    }

    /// <summary>The name of a file without its offsets. The metadata's files are kinds of their own, and those of removed logs and segments are one kind.</summary>
    private static string KindOf(string path)
    {
        string name = Path.GetFileName(path).TrimStart([.. "0123456789-"]);
        TopicPartition? partition = DiskCopy.PartitionOf(path);
        bool isOfRemovedLog = partition is null && path.LastIndexOf('/') > SimulatedBroker.FirstDisk.Length;
        if (isOfRemovedLog || (name.StartsWith('.') && name.EndsWith(".deleted", StringComparison.Ordinal)))
        {
            return "removed";
        }

        return partition == DiskCopy.Metadata ? $"metadata/{name}" : name;
    }

    private static bool CanChange(Harm harm, byte[] content) => harm switch
    {
        Harm.Missing or Harm.MissingWithSiblings => true,
        Harm.Digit => Array.Exists(content, IsDigit),
        _ => content.Length > 0,
    };

    private static bool IsDigit(byte value) => char.IsAsciiDigit((char)value);

    private static string StemOf(string path) => Path.ChangeExtension(path, null);

    private (string Path, string Description) Return(Harm harm, Backup backup)
    {
        string folder = SimulatedBroker.FirstDisk;
        if (harm == Harm.FolderReturn)
        {
            TopicPartition[] partitions = [.. _before.Paths.Where(IsOfChosenTopic).Select(DiskCopy.PartitionOf).OfType<TopicPartition>().Distinct()];
            folder = DiskCopy.FolderOf(PickFrom(partitions));
        }

        backup.Files.PutBack(broker.Disk, folder);
        return (folder, $" to {backup}");
    }

    private (string Path, string Description) Change(Harm harm)
    {
        string path = PickFile(harm);
        Reach.Mark($"model: damage to {KindOf(path)}");
        if (harm is Harm.Missing or Harm.MissingWithSiblings)
        {
            broker.DeleteFiles(other => other == path || (harm == Harm.MissingWithSiblings && StemOf(other) == StemOf(path) && !IsSpared(other)));
            return (path, "");
        }

        byte[] content = [.. _before[path]];
        int position = harm == Harm.Digit ? PickDigit(content) : PickPosition(content.Length);
        while (harm is Harm.Bit or Harm.Byte or Harm.Digit && Exemptions.IsUncheckedByte(context, _before, path, position))
        {
            position++;
        }

        string description = $" at byte {position} of {content.Length}";
        switch (harm)
        {
            case Harm.Bit:
                content[position] ^= (byte)(1 << random.Next(BitsPerByte));
                break;
            case Harm.Byte:
                content[position] ^= (byte)random.Next(1, byte.MaxValue + 1);
                break;
            case Harm.Digit:
                // A number that is almost right passes the most checks.
                int step = PickFrom([1, 1, Digits - 1, random.Next(1, Digits), random.Next(1, Digits)]);
                content[position] = (byte)('0' + ((content[position] - '0' + step) % Digits));
                break;
            case Harm.Cut:
                content = content[..PickCut(path, position)];
                description = $" to {content.Length} of {_before[path].Length} bytes";
                break;
            case Harm.Zeros:
                Range range = PickRange(position, content.Length);
                content.AsSpan(range).Clear();
                description = $" at bytes {range} of {content.Length}";
                break;
            default:
                content = [];
                description = "";
                break;
        }

        new BrokerFiles(broker).Write(path, content);
        return (path, harm is Harm.Bit or Harm.Byte or Harm.Digit ? $"{description}, from 0x{_before[path][position]:x2} to 0x{content[position]:x2}" : description);
    }

    private string PickFile(Harm harm)
    {
        string[] possible = [.. _before.Paths.Where(path => !IsSpared(path) && CanChange(harm, _before[path]))];
        if (harm == Harm.MissingWithSiblings)
        {
            possible = Prefer(possible, DiskCopy.IsSegment);
        }

        possible = Prefer(possible, Target ?? IsOfChosenTopic);
        if (Target is null && context.Choices.Pick(FileKind) is { } chosen)
        {
            possible = Prefer(possible, path => KindOf(path) == chosen);
        }

        // Neither the many segments of a log nor the many logs make a kind more likely.
        IGrouping<string, string> kind = PickFrom([.. possible.GroupBy(KindOf)]);
        string[] files = [.. PickFrom([.. kind.GroupBy(Path.GetDirectoryName)])];
        return random.Next(3) == 0 ? files[^1] : PickFrom(files);
    }

    // A seed's disk may lack what was asked for, such as a digit in an index.
    private static string[] Prefer(string[] paths, Func<string, bool> isWanted) => paths.Any(isWanted) ? [.. paths.Where(isWanted)] : paths;

    private bool IsOfChosenTopic(string path) => context.Choices.Pick(Topic) is not { } topic || DiskCopy.PartitionOf(path)?.Topic == topic;

    private int PickPosition(int length) => random.Next(random.Next(3) == 0 ? Math.Max(0, length - TailBytes) : 0, length);

    private int PickDigit(byte[] content) => PickFrom([.. Enumerable.Range(0, content.Length).Where(position => IsDigit(content[position]))]);

    // A cut between two batches or lines leaves a file that looks whole.
    private int PickCut(string path, int position)
    {
        if (random.Next(2) == 0)
        {
            return position;
        }

        if (DiskCopy.IsSegment(path) && DiskCopy.PartitionOf(path) is { } partition)
        {
            return _before.BatchesOf(partition).FindLast(batch => batch.Path == path && batch.Position <= position)?.Position ?? position;
        }

        int lineEnd = _before[path].AsSpan(0, position).LastIndexOf((byte)'\n');
        return lineEnd < 0 ? position : lineEnd + 1;
    }

    private Range PickRange(int position, int length) => random.Next(3) switch
    {
        0 => 0..length,
        1 => position..length,
        _ => position..random.Next(position + 1, length + 1),
    };

    private T PickFrom<T>(T[] all) => all.Length > 0 ? all[random.Next(all.Length)] : throw new SimulationException("the disk has nothing that the choices allow to damage");
}
