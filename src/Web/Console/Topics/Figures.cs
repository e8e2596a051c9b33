using System.Text.Json;

namespace Compat.Web.Console.Topics;

/// <summary>What the leaders know of a partition, or the sum for a topic.</summary>
internal sealed class Figures
{
    /// <summary>How many partitions are in the sum.</summary>
    public int Partitions { get; set; }

    public long Records { get; set; }

    public bool IsEstimate { get; set; }

    public long Bytes { get; set; }

    /// <summary>Records per second in the last 5 to 10 seconds.</summary>
    public double Rate { get; set; }

    /// <summary>The time of the newest record; 0 if there is none.</summary>
    public long NewestMs { get; set; }

    /// <summary>For one partition: its log start offset, last stable offset, high watermark and log end offset. For a chart: the records of each step.</summary>
    public long[] Numbers { get; set; } = [];

    /// <summary>Reads what <see cref="Write"/> wrote on another broker.</summary>
    public static Figures Read(JsonElement row) => new()
    {
        Partitions = row[0].GetInt32(),
        Records = row[1].GetInt64(),
        IsEstimate = row[2].GetBoolean(),
        Bytes = row[3].GetInt64(),
        Rate = row[4].GetDouble(),
        NewestMs = row[5].GetInt64(),
        Numbers = [.. row.EnumerateArray().Skip(6).Select(number => number.GetInt64())],
    };

    public void Add(Figures other)
    {
        Partitions += other.Partitions;
        Records += other.Records;
        IsEstimate |= other.IsEstimate;
        Bytes += other.Bytes;
        Rate += other.Rate;
        NewestMs = Math.Max(NewestMs, other.NewestMs);
        if (Numbers.Length == 0)
        {
            Numbers = new long[other.Numbers.Length];
        }

        for (int index = 0; index < other.Numbers.Length; index++)
        {
            Numbers[index] += other.Numbers[index];
        }
    }

    public void Write(Utf8JsonWriter json, string name)
    {
        json.WriteStartArray(name);
        json.WriteNumberValue(Partitions);
        json.WriteNumberValue(Records);
        json.WriteBooleanValue(IsEstimate);
        json.WriteNumberValue(Bytes);
        json.WriteNumberValue(Rate);
        json.WriteNumberValue(NewestMs);
        foreach (long number in Numbers)
        {
            json.WriteNumberValue(number);
        }

        json.WriteEndArray();
    }
}
