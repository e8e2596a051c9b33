using System.Formats.Tar;
using System.Text;
using Compat.Operations.States;
using Compat.Wire.Records;

namespace Compat.Operations.Tests.States;

public sealed class StateFileTests
{
    private const string First = "orders-0/00000000000000000010.log";
    private const string Second = "orders-0/00000000000000000020.log";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    [InlineData(CompressionType.Zstd)]
    public void Batches_of_any_size_come_back_unchanged(CompressionType compression)
    {
        var random = new Random(1);
        byte[][] batches = [.. Enumerable.Range(0, 200).Select(index => Batch(3 * index, size: index == 77 ? 900_000 : random.Next(9000)))];

        List<byte[]> loaded = Load(Write(StateOf(new string('t', 249), 0, 598, batches[..90], batches[90..]), compression));

        // xunit compares nested arrays byte by byte, which takes seconds.
        Assert.Equal(batches.Length, loaded.Count);
        Assert.All(batches, (batch, index) => Assert.Equal(batch, loaded[index]));
    }

    [Theory]
    [InlineData(CompressionType.Gzip)]
    [InlineData(CompressionType.Zstd)]
    public void A_file_that_is_cut_anywhere_is_refused(CompressionType compression)
    {
        byte[] file = Write(Orders(), compression);

        Assert.All(Enumerable.Range(0, file.Length), length => Assert.Throws<StateFileException>(() => Check(file[..length])));
    }

    [Theory]
    [InlineData(CompressionType.None)]
    [InlineData(CompressionType.Gzip)]
    [InlineData(CompressionType.Zstd)]
    public void A_changed_byte_is_refused_in_one_line_or_changes_no_record(CompressionType compression)
    {
        byte[] file = Write(Orders(), compression);
        var random = new Random(2);
        for (int round = 0; round < 600; round++)
        {
            byte[] changed = [.. file];
            changed[random.Next(file.Length)] ^= (byte)(1 << random.Next(8));
            try
            {
                // Only the compression's checksum covers offsets and leader epochs.
                int from = compression == CompressionType.None ? 16 : 0;
                Assert.Equal(Load(file).Select(batch => batch[from..]), Load(changed).Where(batch => new RecordBatch(batch).RecordCount > 0).Select(batch => batch[from..]));
            }
            catch (StateFileException e)
            {
                Assert.DoesNotContain('\n', e.Message);
            }
        }
    }

    [Theory]
    [InlineData(TarEntryFormat.Gnu)]
    [InlineData(TarEntryFormat.Pax)]
    [InlineData(TarEntryFormat.Ustar)]
    public void Another_tar_program_unpacks_it_and_packs_it_again(TarEntryFormat format)
    {
        string topic = new('t', 120);
        byte[] file = Write(StateOf(topic, 0, 1, [Batch(0)]));
        List<(string Name, byte[] Content)> entries = Unpack(file);
        Assert.Equal(["state.json", $"{topic}-0/00000000000000000000.log"], entries.Select(entry => entry.Name));

        byte[] again = Pack([("./._state.json", [1]), ($"./{entries[1].Name}", entries[1].Content), ("./state.json", entries[0].Content)], format, new UstarTarEntry(TarEntryType.Directory, "./"));

        Assert.Equal([Batch(0)], Load(again));
    }

    [Theory]
    [InlineData("\"format\": 1", "\"format\": 2, \"topics\": 7", "has format 2, and this release reads formats up to 1")]
    [InlineData("\"orders\"", "\"../orders\"", "is not a name for a topic")]
    [InlineData("\"orders\"", "\"__consumer_offsets\"", "is not a name for a topic")]
    [InlineData("\"orders\"", "\"\\ud800\"", "not valid Unicode")]
    [InlineData("\"end\": 21", "\"end\": 20", "passes the partition's end")]
    [InlineData("\"end\": 21", "\"end\": 9", "end must be a whole number from 10")]
    [InlineData("\"length\": ", "\"length\": 1", "but state.json says")]
    [InlineData("\"groups\"", "groups", "not valid JSON on line")]
    [InlineData("\"start\"", "\"other\"", "\"$.topics[0].partitions[0]\" lacks 'start'")]
    [InlineData("\"baseOffset\"", "\"other\"", "lacks 'baseOffset'")]
    [InlineData("\"end\": 21", "\"end\": \"21\"", "partitions[0].end\" has the wrong type")]
    [InlineData("\"orders\"", "null", "name is null")]
    [InlineData("\"acls\": []", "\"acls\": null", "acls is null")]
    [InlineData("\"acls\": []", "\"acls\": [null]", "an item of acls is null")]
    [InlineData("\"settings\": {}", "\"settings\": {\"a\": null}", "the value of \"a\" is null")]
    [InlineData("\"acls\"", "\"\\ud800\"", "not valid Unicode")]
    [InlineData("\"groups\": []", "\"groups\": [{\"type\": \"other\"}]", "must be consumer or share")]
    public void A_wrong_description_is_refused(string text, string replacement, string message)
    {
        List<(string Name, byte[] Content)> entries = Unpack(Write(Orders()));
        entries[0] = ("state.json", Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(entries[0].Content).Replace(text, replacement, StringComparison.Ordinal)));

        AssertRefused(Pack(entries), message);
    }

    [Fact]
    public void An_uncompressed_archive_that_is_cut_before_its_end_marker_is_refused()
    {
        byte[] file = Write(Orders());

        Assert.All(Enumerable.Range(0, file.Length - 512), length => AssertRefused(file[..length], "ends too early"));
    }

    [Theory]
    [InlineData('x', "not a tar archive")]
    [InlineData('g', "not a tar archive")]
    [InlineData('L', "not a tar archive")]
    [InlineData('x', "not a tar archive", 65_537)]
    [InlineData('K', "not a tar archive", 65_537)]
    [InlineData('x', "ends too early", 65_536)]
    [InlineData('0', "and the limit is")]
    public void A_header_that_claims_a_huge_size_is_refused_before_its_content_is_read(char type, string message, int size = 0x800_0001)
    {
        byte[] header = Write(Orders())[..512];
        Encoding.ASCII.GetBytes(Convert.ToString(size, 8).PadLeft(11, '0')).CopyTo(header, 124);
        header[156] = (byte)type;
        header.AsSpan(148, 8).Fill((byte)' ');
        Encoding.ASCII.GetBytes(Convert.ToString(header.Sum(each => each), 8).PadLeft(6, '0') + '\0').CopyTo(header, 148);

        AssertRefused(header, message);
    }

    [Fact]
    public void Wrong_entries_are_refused()
    {
        List<(string Name, byte[] Content)> all = Unpack(Write(Orders()));

        AssertRefused(
            Pack([.. all, ("../other\n", [1])], TarEntryFormat.Gnu), "\"../other?\" appears twice, or state.json does not list it");
        AssertRefused(Pack([.. all, all[2]]), "appears twice");
        AssertRefused(Pack([.. all, all[0]]), "appears twice");
        AssertRefused(Pack(all[..2]), $"{Second} is missing");
        AssertRefused(Pack(all[1..]), "has no state.json");
        AssertRefused(Pack([all[0], all[2], all[1]]), "in the order of their names");
        AssertRefused(Pack([all[0], (First, all[2].Content), (Second, all[1].Content)]), "out of order");
        AssertRefused(Pack([all[0], (First, [.. all[1].Content[..^1], 9]), all[2]]), "offset 10 has a wrong checksum");
        AssertRefused(Pack(all, first: new PaxTarEntry(TarEntryType.SymbolicLink, First) { LinkName = "other" }), "is a link");
        AssertRefused([.. Pack(all), .. new byte[2 << 20]], "more data after the end");
        AssertRefused(Encoding.UTF8.GetBytes(new string('x', 600)), "not a tar archive");
    }

    [Fact]
    public void Loading_drops_deleted_batches_keeps_the_end_and_ends_open_transactions()
    {
        byte[] commit = new EndTransactionMarker(ControlRecordType.Commit, 0).ToBatch(5, 1, 4);
        RecordBatchPatch.SetBaseOffset(commit, 3);
        SavedState state = StateOf("orders", 1, 9, [Batch(0), Batch(1, producer: 0), Batch(2, producer: 1), commit, Batch(4, producer: 2), Batch(5, producer: 3)]);
        state.CommittedProducers.UnionWith([1, 3]);

        const long Loaded = 1L << 62;
        Assert.Equal(
            [(1, -1, "data"), (2, Loaded + 1, "data"), (3, Loaded + 1, "Commit"), (4, Loaded + 2, "data"), (5, Loaded + 3, "data"), (8, -1, "empty"), (9, Loaded + 2, "Abort"), (10, Loaded + 3, "Commit")],
            Load(Write(state)).Select(bytes => new RecordBatch(bytes)).Select(batch => (batch.BaseOffset, batch.ProducerId, KindOf(batch))));

        static string KindOf(RecordBatch batch)
        {
            Assert.True(batch.IsCrcValid());
            foreach (Wire.Records.Record record in batch.Records())
            {
                return batch.IsControl ? $"{EndTransactionMarker.Read(record).Type}" : "data";
            }

            return "empty";
        }
    }

    [Fact]
    public void A_file_is_private_and_appears_only_when_it_is_complete()
    {
        using var directory = new TemporaryDirectory();
        string path = Path.Combine(directory.Path, "state.tar.gz");
        SavedState state = StateOf("orders", 0, 21);
        using (var spool = new SegmentSpool(path))
        {
            var other = new SavedPartition { End = 6 };
            state.Topics[0].Partitions.Add(other);
            spool.Append(state.Topics[0].Partitions[0], Batch(10));
            spool.Append(other, Batch(4));
            spool.Append(other, Batch(5));
            spool.Append(state.Topics[0].Partitions[0], Batch(20));
            Assert.Throws<OperationCanceledException>(() => StateWriter.WriteFile(state, path, 0, new CancellationToken(canceled: true)));
            Assert.Empty(Directory.GetFiles(directory.Path));

            StateWriter.WriteFile(state, path, 0, Token);
        }

        Assert.Equal([path], Directory.GetFiles(directory.Path));
        Assert.Equal([Batch(10), Batch(20), Batch(4), Batch(5)], Load(File.ReadAllBytes(path)));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(path) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Theory]
    [InlineData(CompressionType.Gzip)]
    [InlineData(CompressionType.Zstd)]
    public void Compressed_files_may_be_joined(CompressionType compression)
    {
        byte[] plain = Write(Orders()), packed = Write(Orders(), compression);
        using Stream unpacked = Unpacked.Open(new MemoryStream([.. packed, .. packed]));
        using var content = new MemoryStream();
        unpacked.CopyTo(content);

        Assert.Equal([.. plain, .. plain], content.ToArray());
    }

    [Theory]
    [InlineData("28b52ffd0090")] // A window of 256 MiB.
    [InlineData("28b52ffda000000010")] // One segment of that size.
    public void A_large_zstd_window_gets_the_limit(string header) => AssertRefused([.. Convert.FromHexString(header), .. new byte[20]], "limit of 128 MiB");

    private static void AssertRefused(byte[] file, string message) => Assert.Contains(message, Assert.Throws<StateFileException>(() => Check(file)).Message, StringComparison.Ordinal);

    private static SavedState Orders() => StateOf("orders", 10, 21, [Batch(10)], [Batch(20)]);

    /// <summary>Producer 0 is idempotent, and the others are transactional.</summary>
    private static byte[] Batch(long offset, int size = 10, long producer = -1)
    {
        using var builder = new RecordBatchBuilder { BaseOffset = offset, ProducerId = producer, IsTransactional = producer > 0 };
        byte[] value = new byte[size];
        new Random(size).NextBytes(value);
        builder.Append(1000 + offset, null, value);
        return builder.Build();
    }

    private static SavedState StateOf(string topic, long start, long end, params byte[][][] segments)
    {
        var partition = new SavedPartition { Start = start, End = end };
        foreach (byte[] bytes in segments.Select(batches => batches.SelectMany(batch => batch).ToArray()))
        {
            partition.Segments.Add(new SavedSegment(
                new RecordBatch(bytes).BaseOffset, bytes.Length, (destination, position) => new MemoryStream(bytes) { Position = position }.Read(destination)));
        }

        return new SavedState { Topics = { new SavedTopic(topic, 1) { Partitions = { partition } } } };
    }

    private static byte[] Write(SavedState state, CompressionType compression = CompressionType.None)
    {
        using var file = new MemoryStream();
        StateWriter.Write(state, file, compression, 1_700_000_000_000, Token);
        return file.ToArray();
    }

    private static StateReader Check(byte[] file) => StateReader.Check(() => new MemoryStream(file), Token);

    private static List<byte[]> Load(byte[] file)
    {
        List<byte[]> loaded = [];
        Check(file).Load(Add, 0, Token);
        return loaded;

        void Add(SavedTopic topic, int partition, Memory<byte> batches)
        {
            foreach (RecordBatch batch in new RecordBatches(batches))
            {
                loaded.Add(batch.Memory.ToArray());
            }
        }
    }

    private static List<(string Name, byte[] Content)> Unpack(byte[] file)
    {
        List<(string, byte[])> entries = [];
        using var tar = new TarReader(new MemoryStream(file));
        while (tar.GetNextEntry(copyData: true) is { } entry)
        {
            entries.Add((entry.Name, ((MemoryStream)entry.DataStream!).ToArray()));
        }

        return entries;
    }

    private static byte[] Pack(List<(string Name, byte[] Content)> entries, TarEntryFormat format = TarEntryFormat.Pax, TarEntry? first = null)
    {
        using var file = new MemoryStream();
        using (var tar = new TarWriter(file, leaveOpen: true))
        {
            if (first is not null)
            {
                tar.WriteEntry(first);
            }

            foreach ((string name, byte[] content) in entries)
            {
                TarEntry entry = format switch
                {
                    TarEntryFormat.Gnu => new GnuTarEntry(TarEntryType.RegularFile, name),
                    TarEntryFormat.Ustar => new UstarTarEntry(TarEntryType.RegularFile, name),
                    _ => new PaxTarEntry(TarEntryType.RegularFile, name),
                };
                entry.DataStream = new MemoryStream(content);
                tar.WriteEntry(entry);
            }
        }

        return file.ToArray();
    }
}
