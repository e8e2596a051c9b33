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

    /// <summary>Adds what <see cref="Write"/> wrote on another broker.</summary>
    public void Add(JsonElement row)
    {
        Partitions += row[0].GetInt32();
        Records += row[1].GetInt64();
        IsEstimate |= row[2].GetBoolean();
        Bytes += row[3].GetInt64();
        Rate += row[4].GetDouble();
        NewestMs = Math.Max(NewestMs, row[5].GetInt64());
        Numbers = Numbers.Length > 0 ? Numbers : new long[row.GetArrayLength() - 6];
        for (int index = 0; index < Numbers.Length; index++)
        {
            Numbers[index] += row[6 + index].GetInt64();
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
