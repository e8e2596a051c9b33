using Compat.Operations.Records;
using Compat.Text.Times;

namespace Compat.Web.Console.Records.Scanning;

internal enum RowFormat
{
    /// <summary>The JSON of a list, with payloads cut.</summary>
    List,
    JsonLines,
    Csv,
}

/// <summary>What a scan selects and returns. The broker that got the HTTP request sends it to each leader.</summary>
internal sealed class ScanQuery
{
    public required string Topic { get; init; }

    public string Filter { get; init; } = "";

    public string Fields { get; init; } = "";

    public string Zone { get; init; } = "UTC";

    public RowFormat Format { get; init; }

    public Decoding Decoding { get; init; }

    public TimeRange Times { get; init; }

    public bool IsBackward { get; init; }

    public bool IsCommitted { get; init; }

    public bool IsLatest { get; init; }

    /// <summary>The time at which a partition without a position begins. It is inclusive, and the extremes mean the log's ends.</summary>
    public long StartMs { get; init; }

    public int MaxRows { get; set; }

    public int MaxBytes { get; set; }

    public int MaxMs { get; set; }

    public static ScanQuery Read(BinaryReader input, Decoding decoding, TimeRange times) => new()
    {
        Decoding = decoding,
        Times = times,
        Topic = input.ReadString(),
        Filter = input.ReadString(),
        Fields = input.ReadString(),
        Zone = input.ReadString(),
        Format = (RowFormat)input.ReadByte(),
        IsBackward = input.ReadBoolean(),
        IsCommitted = input.ReadBoolean(),
        IsLatest = input.ReadBoolean(),
        StartMs = input.ReadInt64(),
        MaxRows = input.ReadInt32(),
        MaxBytes = input.ReadInt32(),
        MaxMs = input.ReadInt32(),
    };

    public void Write(BinaryWriter output)
    {
        output.Write(Topic);
        output.Write(Filter);
        output.Write(Fields);
        output.Write(Zone);
        output.Write((byte)Format);
        output.Write(IsBackward);
        output.Write(IsCommitted);
        output.Write(IsLatest);
        output.Write(StartMs);
        output.Write(MaxRows);
        output.Write(MaxBytes);
        output.Write(MaxMs);
    }

    /// <summary>The writer of exact records; null for a list.</summary>
    public RecordLineWriter? CreateWriter()
    {
        var times = new TimeText(0, TimeText.FindZone(Zone));
        string[] fieldNames = Decoding.HasFieldColumns ? RowWriter.SplitFields(Fields) : [];
        return Format switch
        {
            RowFormat.JsonLines => new JsonLineWriter(Topic, times),
            RowFormat.Csv => new CsvLineWriter(times) { HasDecodedColumns = Decoding.InCsv, FieldNames = fieldNames },
            _ => null,
        };
    }

    /// <summary>Orders timestamps so that the greater rank comes first.</summary>
    public long RankOf(long timestamp) => IsBackward ? timestamp : ~timestamp;

    /// <summary>The position after an offset has been read.</summary>
    public long After(long offset) => IsBackward ? offset : offset + 1;
}

/// <summary>The part of a partition that a scan has left. A position lies between two records: it is the offset of the later one.</summary>
internal sealed class ScanRange(int partition)
{
    /// <summary>A value that the leader fills in.</summary>
    public const long Unknown = -1;

    public int Partition => partition;

    /// <summary>Where the scan began.</summary>
    public long Start { get; set; } = Unknown;

    public long Position { get; set; } = Unknown;

    /// <summary>Where the scan ends.</summary>
    public long Bound { get; set; } = Unknown;

    /// <summary>The position below which a key's latest value is looked for.</summary>
    public long Top { get; set; } = Unknown;

    /// <summary>Whether the leader has fitted the positions to the log.</summary>
    public bool IsResolved { get; set; }

    /// <summary>Why the partition cannot be read.</summary>
    public string? Problem { get; set; }

    /// <summary>The offsets after the range that an open transaction hid when the scan began. They travel in a row of their own.</summary>
    public (long From, long To)? Blocked { get; set; }

    public long Left => IsResolved && Problem is null ? Math.Abs(Bound - Position) : 0;

    public void Read(BinaryReader input)
    {
        (Start, Position, Bound, Top) = (input.Read7BitEncodedInt64() - 1, input.Read7BitEncodedInt64() - 1, input.Read7BitEncodedInt64() - 1, input.Read7BitEncodedInt64() - 1);
        (IsResolved, Problem) = (input.ReadBoolean(), input.ReadString() is { Length: > 0 } problem ? problem : null);
    }

    public void Write(BinaryWriter output)
    {
        output.Write7BitEncodedInt64(Start + 1);
        output.Write7BitEncodedInt64(Position + 1);
        output.Write7BitEncodedInt64(Bound + 1);
        output.Write7BitEncodedInt64(Top + 1);
        output.Write(IsResolved);
        output.Write(Problem ?? "");
    }
}
