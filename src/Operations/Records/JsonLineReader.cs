using System.Text.Json;
using System.Text.Unicode;
using Compat.Text.Times;

namespace Compat.Operations.Records;

/// <summary>
/// Reads JSON objects, one after the other or in an array. An object may take several lines. They are plain events, or records as from
/// <see cref="JsonLineWriter"/>, <c>compat read --output json</c>, <c>kcat -J</c> and <c>rpk topic consume</c>.
/// </summary>
/// <inheritdoc cref="RecordLineReader"/>
public sealed class JsonLineReader(Stream input, TimeText times) : RecordLineReader(input, times)
{
    private const string Example = """{"key":"42","value":"hello"}""";

    private const int ShortLineBytes = 16 << 10;

    private ItemKind? _items;
    private bool _isInArray;
    private bool _hasOtherLayout;

    /// <inheritdoc/>
    public override RecordLine? Read()
    {
        try
        {
            while (SkipToRecord())
            {
                if (_items == ItemKind.Records && ReadShortLine() is { } usual)
                {
                    return usual;
                }

                var reader = new Utf8JsonReader(Rest, IsAtEnd, new JsonReaderState(JsonLineParser.Options));
                if (reader.Read() && reader.TrySkip())
                {
                    ReadOnlySpan<byte> text = Rest[..(int)reader.BytesConsumed];
                    CheckEncoding(text);
                    _items ??= StatedItems ?? ItemNames.KindOf(EventJson.NamesOf(text.ToArray()), JsonLineParser.IsMember);
                    RecordLine record = _items == ItemKind.Events ? ReadEvent(text) : new JsonLineParser(this, text).ReadRecord();
                    Consume(text.Length);
                    return record;
                }

                Fill();
            }
        }
        catch (JsonException) when (IsTooDeep(Rest))
        {
            throw Error($"The record is nested deeper than the limit of {JsonLineParser.Options.MaxDepth} levels.");
        }
        catch (JsonException e)
        {
            string laterLine = e.LineNumber > 0 ? $", which shows on line {Line + e.LineNumber}" : "";
            throw Error($"The record is not valid JSON{laterLine} at column {e.BytePositionInLine + 1}. A record looks like {Example}.");
        }

        if (_isInArray)
        {
            throw Error("The array of records has no closing bracket.");
        }

        return null;
    }

    /// <summary>Whether the first value reaches the limit of levels before any mistake.</summary>
    private static bool IsTooDeep(ReadOnlySpan<byte> text)
    {
        int limit = JsonLineParser.Options.MaxDepth;
        var reader = new Utf8JsonReader(text, new JsonReaderOptions { MaxDepth = limit + 1 });
        try
        {
            while (reader.Read())
            {
                if (reader.CurrentDepth >= limit && reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
                {
                    return true;
                }
            }
        }
        catch (JsonException)
        {
            // The caller reports it.
        }

        return false;
    }

    private void CheckEncoding(ReadOnlySpan<byte> text)
    {
        // kcat -J copies binary keys and values into its strings.
        bool isFromKcat = text.StartsWith("{\"topic\":"u8) && text.IndexOf(",\"tstype\":"u8) >= 0;
        if (!isFromKcat || (_items ?? StatedItems) == ItemKind.Events)
        {
            DemandUtf8(text, "Save the file as UTF-8, or give such bytes as value_base64 or key_base64.");
        }
    }

    private RecordLine ReadEvent(ReadOnlySpan<byte> text)
    {
        ReadOnlyMemory<byte> value = EventJson.OnOneLine(text);
        bool mayBeRecord = StatedItems is null && (text.IndexOf("\"value"u8) >= 0 || text.IndexOf("\"payload"u8) >= 0);
        if (mayBeRecord && ItemNames.HasValueAndAddress(EventJson.NamesOf(value)))
        {
            throw Error($"The file begins with a plain event, but this object looks like a record. Give each kind a file.{EventsAdvice}");
        }

        return RecordLine.OfEvent(Line, value);
    }

    /// <summary>
    /// Parses a record on a line of its own once, without a search for its end. Null leaves everything else, also each error, to the
    /// general path.
    /// </summary>
    private RecordLine? ReadShortLine()
    {
        ReadOnlySpan<byte> line = Rest;
        line = line[..Math.Min(line.Length, _hasOtherLayout ? 0 : ShortLineBytes)];
        line = line[..Math.Max(line.IndexOf((byte)'\n'), 0)];
        if (line is not ([.., (byte)'}'] or [.., (byte)'}', (byte)'\r']) || !Utf8.IsValid(line))
        {
            return null;
        }

        try
        {
            var parser = new JsonLineParser(this, line);
            RecordLine record = parser.ReadRecord();
            Consume(parser.Consumed);
            return record;
        }
        catch (Exception e) when (e is JsonException or LineException)
        {
            // An exception for each record would be slow.
            _hasOtherLayout = true;
            return null;
        }
    }

    private bool SkipToRecord()
    {
        while (!Rest.IsEmpty || !IsAtEnd)
        {
            if (Rest.IsEmpty)
            {
                Fill();
                continue;
            }

            switch (Rest)
            {
                case [(byte)'{', ..]:
                    return true;
                case [(byte)'[', ..] when !_isInArray:
                case [(byte)']', ..] when _isInArray:
                    _isInArray = !_isInArray;
                    break;
                case [(byte)',', ..] when _isInArray:
                case [(byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n', ..]:
                    break;
                default:
                    throw Error($"A record must be a JSON object such as {Example}. "
                        + $"For lines of other text, use {Options.Spell(RecordFileOptions.FormatName, "lines")}.");
            }

            Consume(1);
        }

        return false;
    }
}
