using System.Text.Json;
using System.Text.Json.Serialization;

namespace Compat.Web.Console.Topics;

/// <summary>What the leaders know of a partition, or the sum for a topic.</summary>
[JsonConverter(typeof(Converter))]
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

    /// <summary>Brokers of all releases exchange the figures as an array, because a response can have one for each topic.</summary>
    internal sealed class Converter : JsonConverter<Figures>
    {
        public override Figures Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            JsonElement row = JsonElement.ParseValue(ref reader);
            return new Figures
            {
                Partitions = row[0].GetInt32(),
                Records = row[1].GetInt64(),
                IsEstimate = row[2].GetBoolean(),
                Bytes = row[3].GetInt64(),
                Rate = row[4].GetDouble(),
                NewestMs = row[5].GetInt64(),
                Numbers = [.. row.EnumerateArray().Skip(6).Select(number => number.GetInt64())],
            };
        }

        public override void Write(Utf8JsonWriter writer, Figures value, JsonSerializerOptions options)
        {
            writer.WriteStartArray();
            writer.WriteNumberValue(value.Partitions);
            writer.WriteNumberValue(value.Records);
            writer.WriteBooleanValue(value.IsEstimate);
            writer.WriteNumberValue(value.Bytes);
            writer.WriteNumberValue(value.Rate);
            writer.WriteNumberValue(value.NewestMs);
            foreach (long number in value.Numbers)
            {
                writer.WriteNumberValue(number);
            }

            writer.WriteEndArray();
        }
    }
}
