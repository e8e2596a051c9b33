using System.Buffers;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Text.Times;
using Compat.Tools.Framework;
using Compat.Tools.Registry;
using Compat.Wire.Records;

namespace Compat.Tools.Formatting;

/// <summary>Prints the records of one topic in the shape <see cref="JsonShape.Inline"/>.</summary>
internal sealed class JsonFormatter(LenientDecoder decoder) : RecordFormatter
{
    private readonly ArrayBufferWriter<byte> _line = new();
    private JsonLineWriter? _writer;

    public override void Write(in Record record, RecordOrigin origin, OutputWriter output)
    {
        decoder.Decode(record, origin.Partition);
        _writer ??= new JsonLineWriter(origin.Partition.Topic, new TimeText(0), JsonShape.Inline);
        _line.ResetWrittenCount();
        _writer.Write(_line, record, origin.Partition.Partition, null, decoder.Key.ForInline(record), decoder.Value.ForInline(record));

        // On a terminal, control characters in data are escaped, but the end of the line is no data.
        output.WriteData(_line.WrittenSpan[..^1]);
        output.WriteRaw("\n"u8);
    }
}
