using System.Globalization;
using Compat.Client.Producing;
using Compat.Tools.Framework;

namespace Compat.Tools.Producing;

/// <summary>The records of kafka-producer-perf-test. Each is valid until the next one is made.</summary>
internal sealed class PerfPayloads
{
    private const int MaxDigits = 20;

    private readonly SplitMix _random;
    private readonly List<ReadOnlyMemory<byte>>? _fromFile;
    private readonly bool _isMonotonic;
    private readonly byte[] _value;
    private readonly byte[] _key = new byte[MaxDigits];
    private readonly int _keyRange;
    private readonly bool _hasRandomKeys;

    public PerfPayloads(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        _random = new SplitMix(arguments.Long("random-seed") ?? 0);
        _isMonotonic = arguments.Has("payload-monotonic");
        _value = new byte[arguments.Int("record-size") ?? MaxDigits];
        (_keyRange, _hasRandomKeys) = (arguments.Int("record-key-range") ?? 0, arguments.Text("key-distribution") == "random");
        _fromFile = arguments.Text("payload-file") is { } file ? Read(run, file) : null;
    }

    public ProducerRecord Next(string topic, long index)
    {
        ReadOnlyMemory<byte> value = _fromFile is not null ? _fromFile[_random.Next(_fromFile.Count)] : _isMonotonic ? Digits(index, _value) : Letters();
        return new ProducerRecord(topic, _keyRange == 0 ? default(ReadOnlyMemory<byte>?) : Digits(_hasRandomKeys ? _random.Next(_keyRange) : index % _keyRange, _key), value);
    }

    private static List<ReadOnlyMemory<byte>> Read(ToolRun run, string file)
    {
        run.Out.WriteLine($"Reading payloads from: {run.Files.FullPath(file)}");
        byte[] content = run.Files.Exists(file) ? run.Files.ReadBytes(file) : [];
        if (content.Length == 0 || new BytePattern("--payload-delimiter", run.Arguments.Text("payload-delimiter")!).Split(content) is not [_, ..] payloads)
        {
            throw new ToolException("File does not exist or empty file provided.");
        }

        run.Out.WriteLine($"Number of records read: {payloads.Count}");
        return payloads;
    }

    private static ReadOnlyMemory<byte> Digits(long number, byte[] buffer)
    {
        number.TryFormat(buffer, out int length, default, CultureInfo.InvariantCulture);
        return buffer.AsMemory(0, length);
    }

    private byte[] Letters()
    {
        foreach (ref byte letter in _value.AsSpan())
        {
            letter = (byte)('A' + _random.Next(26));
        }

        return _value;
    }
}
