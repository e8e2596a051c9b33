using Compat.Client.Producing;
using Compat.Operations.Records;
using Compat.Operations.Sending;
using Compat.Operations.States;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Text.Times;
using Compat.Tools.Framework;
using Compat.Tools.Registry;

namespace Compat.Tools.Producing;

/// <summary>The record file of <c>compat send</c>.</summary>
internal sealed class SentFile
{
    private const string StandardInput = "-";

    private static readonly string[] Selecting = ["file", "format", "as", "key-field", "ignore-partitions", "ignore-timestamps"];

    private readonly ToolRun _run;
    private readonly ProducerRecord _template;
    private readonly string _path;
    private readonly RecordFileOptions _options;
    private readonly FormatOptions _formats;
    private readonly TimeText _times;
    private readonly Lazy<RecordEncoder> _encoder;
    private readonly Lazy<RecordSerializer?> _serializer;
    private readonly HashSet<string> _warnings = [];

    /// <param name="run">The command.</param>
    /// <param name="template">The topic, and what the options give to every record.</param>
    /// <param name="registry">Finds the schemas that records name.</param>
    /// <param name="serializer">Encodes the other records. It is created late, because the topic needs a schema only for those.</param>
    public SentFile(ToolRun run, ProducerRecord template, Func<RemoteSchemas> registry, Func<RecordSerializer?> serializer)
    {
        if (run.Arguments.Words.Count > 1 || run.Arguments.Has("tombstone"))
        {
            throw new UsageException($"--{Array.Find(Selecting, run.Arguments.Has)} takes its records from a file, without a VALUE or "
                + "--tombstone, as in: compat send orders --file orders.json");
        }

        _run = run;
        _template = template;
        _path = run.Arguments.Text("file") ?? StandardInput;
        _formats = FormatOptions.Of(run.Arguments);
        _times = new TimeText(run.Time.GetUtcNow().ToUnixTimeMilliseconds());
        _encoder = new(() => new RecordEncoder(registry(), template.Topic));
        _serializer = new(serializer);
        try
        {
            var defaults = new RecordFileOptions(RecordFiles.FormatOfFile(_path)) { Spell = Spell, Warn = Warn };
            _options = defaults.With(name => run.Arguments.Text(OptionOf(name)));
        }
        catch (FormatException e)
        {
            throw new UsageException(e.Message);
        }
    }

    private string Name => _path == StandardInput ? "standard input" : _path;

    public static Option[] Options() =>
    [
        Option.Value("file", "FILE", "send JSON events, CSV, lines of key and value, or the JSON of compat read; - is standard input")
            .Short('f'),
        Option.Value("format", "FORMAT", "json, csv, lines, or whole for one record; by default the file's ending and first line decide")
            .Suggests("json", "csv", "lines", "whole"),
        Option.Value("as", "KIND", "events if each object or row is a value, records if it has key and value; by default its names decide")
            .Suggests("events", "records"),
        Option.Value("key-field", "FIELD", "the field or column of each event that is its key, such as customer.id").Excludes("key"),
        Option.Flag("ignore-partitions", "let the keys choose the partitions, instead of those in the file"),
        Option.Flag("ignore-timestamps", "give the records the current time, instead of that in the file"),
    ];

    public static bool IsSelected(ParsedArguments arguments) => Array.Exists(Selecting, arguments.Has);

    /// <summary>Passes each record on, and blocks. A file is checked completely before that. A pipe can be read only once.</summary>
    /// <exception cref="ToolException">The file or a record is invalid.</exception>
    public void Send(RecordSender sender, Action<ProducerRecord> send, CancellationToken cancellation)
    {
        var tombstones = new FileTombstones(sender, _run.Time, (line, text) => Warn(line, OutputWriter.Escape(text)));
        Stream input = _path == StandardInput ? _run.Context.Input : _run.Files.OpenRead(_path);
        if (_path != StandardInput && input.CanSeek)
        {
            Check(input, sender, tombstones, cancellation);
            input = _run.Files.OpenRead(_path);
        }

        Read(input, (record, line) => send(tombstones.Place(record, line, cancellation)), cancellation);
    }

    private static string OptionOf(string name) => name switch
    {
        RecordFileOptions.KeyFieldName => "key-field",
        RecordFileOptions.KeySeparatorName => "key-separator",
        _ => name,
    };

    private static string Spell(string name, string value) => $"--{OptionOf(name)} {(value.All(char.IsLetter) ? value : $"'{value}'")}";

    private void Warn(long line, string text)
    {
        if (_warnings.Add(text))
        {
            _run.Error.WriteLine($"compat send: {Name}:{line}: {text}");
        }
    }

    private void Check(Stream input, RecordSender sender, FileTombstones tombstones, CancellationToken cancellation)
    {
        var partitions = new Lazy<int?>(
            () => sender.Client.FindTopicAsync(_template.Topic, cancellation).GetAwaiter().GetResult()?.Partitions.Count);
        Read(input, CheckRecord, cancellation);

        void CheckRecord(ProducerRecord record, long line)
        {
            if (record.Partition > 0 && record.Partition >= partitions.Value)
            {
                string advice = _template.Partition is null ? " With --ignore-partitions, the keys choose the partitions." : "";
                throw new LineException(line, $"The topic {record.Topic} has no partition {record.Partition}.{advice}");
            }

            tombstones.Expect(record);
            long size = RecordSender.SizeOf(record);
            if (size > sender.MaxLineBytes)
            {
                throw new LineException(line, $"The record needs {size} bytes, and max.request.size allows {sender.MaxLineBytes}.");
            }
        }
    }

    private void Read(Stream input, Action<ProducerRecord, long> take, CancellationToken cancellation)
    {
        try
        {
            using Stream content = _options.Format == RecordFormat.Whole ? input : Unpacked.Open(input);
            foreach (RecordLine line in RecordFiles.Read(content, _options, _times))
            {
                cancellation.ThrowIfCancellationRequested();
                if (line.IsVoid)
                {
                    Warn(line.Line, "Aborted records and transaction markers are left out.");
                    continue;
                }

                ApplyOptions(line);
                take(Encode(line), line.Line);
            }
        }
        catch (LineException e)
        {
            throw new ToolException($"{Name}:{e.Line}: {e.Reason}");
        }
        catch (Exception e) when (e is IOException or RegistryClientException)
        {
            throw new ToolException($"{Name}: {e.Message}");
        }
    }

    private void ApplyOptions(RecordLine line)
    {
        if (_template.Key is not null && line.Key.Bytes is not null)
        {
            throw new LineException(line.Line, "The record has a key of its own. Leave out --key.");
        }

        line.Key.Bytes ??= _template.Key;
        if (_template.Partition is not null || _run.Arguments.Has("ignore-partitions"))
        {
            line.Partition = _template.Partition;
        }

        if (_run.Arguments.Has("ignore-timestamps"))
        {
            line.Timestamp = null;
        }

        if (_template.Headers is { } headers)
        {
            line.Headers = [.. line.Headers ?? [], .. headers];
        }
    }

    private static bool NamesEncoding(LinePart part) =>
        part is not { SchemaId: null, Subject: null, Format: PayloadFormat.Auto, Suffix: null };

    private void ApplyFormat(LinePart part, PayloadFormat format, bool isKey)
    {
        if (part.Format == PayloadFormat.Auto)
        {
            part.Format = format;
        }

        if (part.Format.NeedsSchema() && part.SchemaId is null)
        {
            part.Subject ??= WireFormat.SubjectOf(_template.Topic, isKey);
        }
    }

    private ProducerRecord EncodeByOptions(RecordLine line)
    {
        if (NamesEncoding(line.Key) || line.Value.Message is not null)
        {
            throw new LineException(line.Line, "The record names its key's encoding or its Protobuf message. Leave out --schema.");
        }

        return _serializer.Value?.Serialize(line, _template.Topic) ?? line.ToRecord(_template.Topic);
    }

    private ProducerRecord Encode(RecordLine line)
    {
        if (line.IsEvent || _run.Arguments.Has("schema"))
        {
            return EncodeByOptions(line);
        }

        ApplyFormat(line.Key, _formats.Key, isKey: true);
        ApplyFormat(line.Value, _formats.Value, isKey: false);

        // Such a value has its stored bytes, as compat read prints them.
        if (_run.Arguments.Has("registry") && line.Value.Bytes is not null && !NamesEncoding(line.Value))
        {
            Warn(line.Line, "Records that name no schema are sent as they are. --value-format schema encodes them.");
        }

        _encoder.Value.Encode(line);
        return line.ToRecord(_template.Topic);
    }
}
