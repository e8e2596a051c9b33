using System.Text.Unicode;
using Compat.Operations.Records;
using Compat.Operations.Values;
using Compat.Schemas.Serdes;

namespace Compat.Operations.Sending;

/// <summary>What the input and the options state about one key or value.</summary>
internal readonly record struct PartInput
{
    public bool IsKey { get; init; }

    public bool IsEvent { get; init; }

    /// <summary>Whether it was stored before. An export keeps its bytes, unless the user asks for schemas.</summary>
    public bool IsCopy { get; init; }

    /// <summary>Whether its text begins like a JSON object.</summary>
    public bool IsObject { get; init; }

    public bool IsCsv { get; init; }

    /// <summary>Whether the record names its topic, as an export does.</summary>
    public bool HasOrigin { get; init; }

    /// <summary>The record's own format, or else <see cref="OptionFormat"/>.</summary>
    public PayloadFormat Format { get; init; }

    public PayloadFormat OptionFormat { get; init; }

    public bool HasSubjectOption { get; init; }

    public bool NamesSubject { get; init; }

    public bool NamesMessage { get; init; }

    public bool NamesId { get; init; }

    /// <summary>Whether it is serialized already: binary, or exported beside its JSON.</summary>
    public bool IsSerialized { get; init; }

    public bool HasIdPrefix { get; init; }

    public bool HasIdHeader { get; init; }

    /// <summary>Whether an export has JSON beside the bytes.</summary>
    public bool HasDecoded { get; init; }

    /// <summary>Whether that JSON describes all the bytes, so that it can replace them.</summary>
    public bool IsFullyDecoded { get; init; }

    /// <summary>Whether the apparent schema id may be the start of a Java number.</summary>
    public bool MayBeNumber { get; init; }

    public bool RequestsSchema => Format.NeedsSchema() || OptionFormat.NeedsSchema() || HasSubjectOption;

    public static PartInput Of(RecordLine record, LinePart part, FormatChoice choice, WritePolicy policy)
    {
        bool isKey = part == record.Key;

        // A row's JSON is built on demand, and is never binary.
        ReadOnlySpan<byte> bytes = part.IsRow ? default : part.Bytes.GetValueOrDefault().Span;
        bool isBinary = !choice.Format.IsPlain() && (bytes is [< (byte)'\t', ..] || !Utf8.IsValid(bytes));
        bool hasOnlyBytes = part is { IsRow: false, Format: PayloadFormat.Auto, Suffix: null, Bytes: not null };
        return new PartInput
        {
            IsKey = isKey,
            IsEvent = record.IsEvent,
            IsCopy = policy.Ids == IdOrigin.SameCluster || (record.Offset is not null && !policy.RequiresValueSchema),
            IsObject = bytes is [(byte)'{', ..],
            IsCsv = record.Value.IsRow,
            HasOrigin = record.Topic is not null,
            Format = part.Format == PayloadFormat.Auto ? choice.Format : part.Format,
            OptionFormat = choice.Format,
            HasSubjectOption = choice.Subject is not null,
            NamesSubject = part.Subject is not null,
            NamesMessage = part.Message is not null,
            NamesId = part.SchemaId is not null,
            IsSerialized = hasOnlyBytes && (isBinary || part.Decoded is not null),
            HasIdPrefix = ImportedIds.IdOf(bytes) is not null,
            HasIdHeader = record.Headers is not null && HasHeader(record, WriterSchema.HeaderOf(isKey)),
            HasDecoded = part.Decoded is not null,
            IsFullyDecoded = part.Decoded is [(byte)'{' or (byte)'[', ..] && !(isKey && EndsWithWindow(bytes)),
            MayBeNumber = part.Decoded is not [(byte)'{', ..] && bytes is { Length: sizeof(long) } or [_, not 0, ..],
        };
    }

    /// <summary>Whether it is JSON that a tool has printed from a stored record, possibly of another cluster.</summary>
    public bool IsPrinted(WritePolicy policy) => NamesId && HasOrigin && policy.Ids is IdOrigin.Unknown or IdOrigin.OtherRegistry;

    private static bool HasHeader(RecordLine record, string name) => Array.Exists(record.Headers!, header => header.Key == name);

    private static bool EndsWithWindow(ReadOnlySpan<byte> bytes)
    {
        foreach (int size in StreamsWindow.Sizes)
        {
            if (StreamsWindow.Describe(bytes, size) is not null)
            {
                return true;
            }
        }

        return false;
    }
}
