using System.Text;
using Compat.Client.Producing;
using Compat.Operations.Records;
using Compat.Operations.Repeating;
using Compat.Operations.Sending;
using Compat.Schemas.Remote;
using Compat.Schemas.Serdes;
using Compat.Text.Times;
using Compat.Tools.Framework;
using Compat.Tools.Registry;

namespace Compat.Tools.Producing;

/// <summary>Passes the file, the arguments or the lines of <c>compat send</c> through its <see cref="WritePlan"/>. Calls block.</summary>
internal sealed class SendInput
{
    private readonly ToolRun _run;
    private readonly RecordSender _sender;
    private readonly ProducerRecord _template;
    private readonly WriteOptions _options;
    private readonly SendTarget _target;
    private readonly WriteWarnings _warnings;
    private readonly TimeText _times;
    private readonly LineFormat? _keyedLines;
    private readonly string? _path;
    private readonly bool _isTombstone;
    private bool? _hasValueSchema;

    /// <summary>The template has what the options give to every record.</summary>
    public SendInput(ToolRun run, RecordSender sender, ProducerRecord template, WriteOptions options, SendTarget target)
    {
        long nowMs = run.Time.GetUtcNow().ToUnixTimeMilliseconds();
        _run = run;
        _sender = sender;
        _template = template;
        _options = options;
        _target = target;
        _path = SendOptions.FileOf(run.Arguments);
        _isTombstone = run.Arguments.Has("tombstone");
        _times = new TimeText(nowMs);
        _warnings = new WriteWarnings(Warn, options.File.Spell) { Inform = Inform, Allowed = options.Allowed };
        Plan = new WritePlan(target, options, _warnings, nowMs, run.Interrupted);
        IsDryRun = run.Arguments.Has("dry-run");
        if (options.File.KeySeparator is { } separator)
        {
            _keyedLines = new LineFormat(new Dictionary<string, string> { ["parse.key"] = "true", ["key.separator"] = separator });
        }
    }

    public WritePlan Plan { get; }

    /// <summary>Null unless the command paces, repeats or watches a group.</summary>
    public LoadRun? Load { get; init; }

    public List<string> Warnings { get; } = [];

    public bool IsDryRun { get; }

    public bool IsFile => _path is not null;

    /// <summary>Whether each line of standard input is a value, which <see cref="SendLine"/> takes.</summary>
    public bool IsLines => !IsFile && _run.Arguments.Words.Count == 1 && !(_isTombstone && _template.Key is not null);

    public bool Repeats => Load is { Plan.Repeats: true };

    private bool HasValueSchema => _hasValueSchema ??= new TopicLookup(_target, isKey: false, _options).Format.Schema is not null;

    private string? Name => _path == SendOptions.StandardInput ? "standard input" : _path;

    /// <summary>A blank line is no value in JSON or as a number, and has no key for a schema.</summary>
    private bool TakesBlankLines => _options.Value.Format switch
    {
        PayloadFormat.Text or PayloadFormat.Hex => !_target.EnforcesSchemas || (_keyedLines is null && !_isTombstone),
        PayloadFormat.Auto => !_target.EnforcesSchemas && !HasValueSchema,
        _ => false,
    };

    /// <summary>Prepares for records that are sent as they arrive. A wrong schema file is reported before the first line, and also without one.</summary>
    public void BeginPipe()
    {
        _target.IsStreamed = true;
        if (!IsDryRun)
        {
            _target.BeginWriting();
        }

        if (_run.Arguments.Has("schema"))
        {
            _target.GivenSchema(NewRecord(1), isKey: false);
        }
    }

    /// <summary>Sends a file or the arguments, after it has checked them all. A pipe can be read only once.</summary>
    /// <exception cref="ToolException">The file or a record is invalid.</exception>
    public void SendAll(Action<ProducerRecord> send, CancellationToken cancellation) => Run(() =>
    {
        Stream? file = Open();
        bool isPipe = _path == SendOptions.StandardInput || file is { CanSeek: false };
        UsageException.ThrowIf(Repeats && (isPipe || IsLines), "--count and --duration cannot repeat a pipe. Give a VALUE or --file FILE.");
        if (isPipe)
        {
            SendPipe(Read(file, cancellation), UnlessDryRun(send));
            return;
        }

        SampleCycle? samples = Repeats ? ReadSamples(file, Load!.Plan.Keys, cancellation) : null;
        if (samples is not null)
        {
            ExpectOutputs(samples, Load!);
        }

        Plan.Check(samples is null ? Read(file, cancellation) : CopyEach(samples));
        if (IsDryRun)
        {
            return;
        }

        foreach (ProducerRecord record in Plan.Write(samples is null ? Read(Open(), cancellation) : Repeat(samples)))
        {
            send(record);
        }
    });

    /// <exception cref="ToolException">The line is invalid.</exception>
    public void SendLine(ReadOnlyMemory<byte> line, long number, Action<ProducerRecord> send) => Run(() =>
    {
        if (RecordSerializer.HasText(line) || TakesBlankLines)
        {
            RecordLine record = RecordOf(line, number);
            ApplyTemplate(record);
            Plan.Pass(record, UnlessDryRun(send));
        }
    });

    /// <exception cref="ToolException">The lines have left a doubt.</exception>
    public void EndLines(Action<ProducerRecord> send) => Run(() => Plan.Flush(UnlessDryRun(send)));

    private void SendPipe(IEnumerable<RecordLine> records, Action<ProducerRecord> send)
    {
        BeginPipe();
        foreach (RecordLine record in records)
        {
            Plan.Pass(record, send);
        }

        Plan.Flush(send);
    }

    private Action<ProducerRecord> UnlessDryRun(Action<ProducerRecord> send) => IsDryRun ? Discard : send;

    private void Run(Action step)
    {
        try
        {
            step();
        }
        catch (Exception e) when (e is LineException or IOException or RegistryClientException)
        {
            throw Describe(e);
        }
    }

    private string PlaceOf(long line) => IsFile ? $"{Name}:{line}" : $"line {line}";

    private ToolException Describe(Exception error) => new(error switch
    {
        LineException invalid => $"{PlaceOf(invalid.Line)}: {invalid.Reason}",
        _ when IsFile => $"{Name}: {error.Message}",
        _ => error.Message,
    });

    private void Inform(string text) => _run.Error.WriteLine($"compat send: note: {OutputWriter.Escape(text)}");

    private void Warn(long line, string text)
    {
        Warnings.Add($"{PlaceOf(line)}: {text}");
        _run.Error.WriteLine($"compat send: {PlaceOf(line)}: warning: {OutputWriter.Escape(text)}");
    }

    private Stream? Open() => _path switch
    {
        null => null,
        SendOptions.StandardInput => _run.Context.Input,
        _ => _run.Files.OpenRead(_path),
    };

    private SampleCycle ReadSamples(Stream? file, int? keys, CancellationToken cancellation)
    {
        var samples = new SampleCycle(_run.Context.CreateRandom(), keys ?? SampleCycle.DefaultKeys);
        Stream? marked = file is null ? null : samples.Mark(file, _options.File.Format);
        foreach (RecordLine record in Read(marked, cancellation))
        {
            if (record.IsVoid)
            {
                _warnings.Note(WritePlan.SkippedNote);
                continue;
            }

            samples.Add(record);
        }

        if (samples.Count == 0)
        {
            throw new ToolException($$$"""{{{Name}}} has no records to repeat. Write one on each line: {"value": {"id": "{id}"}}""");
        }

        UsageException.ThrowIf(keys is not null && !samples.HasKeyPlaceholder, "--keys needs {key} in a sample, or --key '{key}'.");
        return samples;
    }

    private void ExpectOutputs(SampleCycle samples, LoadRun load)
    {
        if (!load.Plan.HasOutputs)
        {
            return;
        }

        if (samples.LineWithoutId is { } line)
        {
            throw new LineException(line, "The record has no id, so its output cannot be recognized. "
                + "Put {id}, {uuid} or {number} into a field that the service copies to its output. Nothing was sent.");
        }

        var text = new OutputText(_target.OpenRegistryOfOutputs(), _sender.Topic, _options.Value.Format);
        load.ExpectOutputsAsync(samples, text).GetAwaiter().GetResult();
    }

    private static void Discard(ProducerRecord record)
    {
    }

    private static IEnumerable<RecordLine> CopyEach(SampleCycle samples) =>
        Enumerable.Range(0, samples.Count).Select(number => samples.Copy(number));

    private IEnumerable<RecordLine> Repeat(SampleCycle samples)
    {
        for (long number = 0; Load!.WantsMore; number++)
        {
            yield return samples.Copy(number, Load.NextSendTime);
        }
    }

    private IEnumerable<RecordLine> Read(Stream? file, CancellationToken cancellation)
    {
        foreach (RecordLine record in file is null ? ReadArguments() : _options.ReadRecords(file, _times, _warnings))
        {
            cancellation.ThrowIfCancellationRequested();
            ApplyTemplate(record);
            yield return record;
        }
    }

    /// <summary>Without a value, the only record is the tombstone for <c>--key</c>.</summary>
    private IEnumerable<RecordLine> ReadArguments() => _run.Arguments.Words.Count == 1
        ? [NewRecord(1)]
        : _run.Arguments.Words.Skip(1).Select((word, index) => RecordOf(Encoding.UTF8.GetBytes(word), index + 1));

    private static RecordLine NewRecord(long number) => new() { Line = number, IsEvent = true };

    private RecordLine RecordOf(ReadOnlyMemory<byte> text, long number)
    {
        RecordLine record = NewRecord(number);
        if (_isTombstone)
        {
            record.Key.Bytes = text;
        }
        else if (_keyedLines?.Parse(_sender.Topic, text, number) is { } split)
        {
            record.Key.Bytes = split.Key;
            record.Value.Bytes = split.Value;
            RecordDoubts.CheckPrintedKey(record, _warnings);
        }
        else
        {
            record.Value.Bytes = text;
        }

        return record;
    }

    private void ApplyTemplate(RecordLine record)
    {
        if (_template.Key is not null && record.Key.Bytes is not null && !record.IsVoid)
        {
            throw new LineException(record.Line, "The record has a key of its own. Leave out --key.");
        }

        record.Key.Bytes ??= _template.Key;
        record.Partition = _template.Partition ?? record.Partition;
        if (_template.Headers is { } headers)
        {
            record.Headers = [.. record.Headers ?? [], .. headers];
        }
    }
}
