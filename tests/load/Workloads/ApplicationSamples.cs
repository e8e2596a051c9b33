using System.Text;
using Compat.Operations.Records;
using Compat.Operations.Repeating;
using Compat.Platform.Processes;
using Compat.Schemas.Serdes;
using Compat.Text.Times;
using Confluent.Kafka;

namespace Compat.Load.Workloads;

/// <summary>The sample file of <c>--input</c>, as numbered records for Confluent.Kafka.</summary>
public sealed class ApplicationSamples
{
    // Ids must differ between runs, or outputs of an earlier run would match.
    private readonly SampleCycle _cycle = new(HostMachine.CreateRandom(), SampleCycle.DefaultKeys);
    private readonly List<Partition> _partitions = [];

    /// <exception cref="LoadException">The file is not usable.</exception>
    public ApplicationSamples(string path)
    {
        try
        {
            var options = new RecordFileOptions(RecordFiles.FormatOfFile(path)) { Spell = (_, _) => """lines like {"key": ..., "value": ...}""" };
            var times = new TimeText(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            using Stream text = _cycle.Mark(File.OpenRead(path), options.Format);
            List<RecordLine> records = [.. RecordFiles.Read(text, options, times).Where(record => !record.IsVoid)];
            if (records.Count == 0)
            {
                throw new IOException("""The file has no records. Write one on each line: {"value": {"id": "{id}"}}""");
            }

            Topic = records[0].Topic ?? Path.GetFileNameWithoutExtension(RecordFiles.WithoutCompression(path));
            records.ForEach(Add);
            if (_cycle.LineWithoutId is { } line)
            {
                throw new LineException(line, "The record has no id, so its output cannot be recognized. "
                    + "Put {id}, {uuid} or {number} into a field that the application copies to its output.");
            }
        }
        catch (Exception exception) when (exception is LineException or IOException or UnauthorizedAccessException)
        {
            throw new LoadException(ExitCode.BadOptions, $"--input {path}: {exception.Message}");
        }
    }

    /// <summary>The topic that the samples name, or else the file's name.</summary>
    public string Topic { get; }

    /// <summary>The first line that names a schema or a binary format.</summary>
    public long? EncodedLine { get; private set; }

    /// <summary>Whether every sample states that its value is text.</summary>
    public bool IsDeclaredText => CopyEach().All(record => record.Value.Format == PayloadFormat.Text);

    public IEnumerable<RecordLine> CopyEach() => Enumerable.Range(0, _partitions.Count).Select(number => _cycle.Copy(number));

    public Partition PartitionOf(long number) => _partitions[(int)(number % _partitions.Count)];

    internal Message<byte[]?, byte[]?> Create(long number, SampleEncoder? encoder)
    {
        RecordLine copy = _cycle.Copy(number);
        encoder?.Encode(copy);
        var headers = new Headers();
        Array.ForEach(copy.Headers ?? [], header => headers.Add(header.Key, header.Value?.ToArray()));
        return new() { Key = copy.Key.Bytes?.ToArray(), Value = copy.Value.Bytes?.ToArray(), Headers = headers };
    }

    /// <summary>The numbers of the inputs whose ids are in the key, the value or a header of an output, among those sent.</summary>
    public IEnumerable<long> FindIn(Message<byte[]?, byte[]?> output, long sent)
    {
        byte[]?[] parts = [output.Key, output.Value, .. (output.Headers ?? []).Select(header => header.GetValueBytes())];
        return _cycle.FindSent(string.Join('\n', parts.OfType<byte[]>().Select(Encoding.UTF8.GetString)), sent);
    }

    private static bool IsText(LinePart part) => part is { Subject: null, SchemaId: null, Format: PayloadFormat.Auto or PayloadFormat.Text };

    private void Add(RecordLine record)
    {
        if ((record.Topic ?? Topic) != Topic)
        {
            throw new LineException(record.Line, $"The samples are for both {Topic} and {record.Topic}. Keep those of one topic.");
        }

        if (!IsText(record.Key) || !IsText(record.Value))
        {
            EncodedLine ??= record.Line;
        }

        _cycle.Add(record);
        _partitions.Add(record.Partition ?? Partition.Any);
    }
}
