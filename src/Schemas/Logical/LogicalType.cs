using System.Globalization;
using Compat.Schemas.Values;

namespace Compat.Schemas.Logical;

internal enum LogicalKind
{
    None,

    /// <summary>An unscaled integer in bytes. The schema has the scale.</summary>
    Decimal,

    /// <summary>Debezium's record of a scale and an unscaled integer.</summary>
    VariableDecimal,

    /// <summary>Avro's bytes that contain an unscaled integer and a scale.</summary>
    BigDecimal,
    Uuid,
    Duration,
    Date,
    Time,
    Timestamp,
    LocalTimestamp,
}

/// <summary>What a stored value means, in Avro, Kafka Connect or Debezium.</summary>
/// <param name="Kind">The meaning.</param>
/// <param name="Scale">The decimal places of a decimal, or of the seconds of a time.</param>
/// <param name="Precision">The most digits of a decimal.</param>
internal sealed record LogicalType(LogicalKind Kind, int Scale = 0, int Precision = Decimals.MaxDigits)
{
    public const int Millis = 3;
    public const int Micros = 6;
    public const int Nanos = 9;

    /// <summary>An envelope's parameters are parsed for each item of an array, so leading zeros would take quadratic time.</summary>
    private const int MaxParameterLength = 11;

    public static readonly LogicalType None = new(LogicalKind.None);

    /// <summary>Whether a local timestamp may end with Z. Debezium defines its timestamps without a zone as if they were UTC.</summary>
    public bool TakesUtc { get; init; }

    public bool IsTemporal => Kind >= LogicalKind.Date;

    /// <summary>The type for the name and the parameters of a Connect schema.</summary>
    public static LogicalType OfConnect(string? name, JsonValue? parameters) => name switch
    {
        "org.apache.kafka.connect.data.Decimal" when NumberOf(parameters?["scale"]) is { } scale =>
            OfDecimal(scale, NumberOf(parameters?["connect.decimal.precision"])),
        "io.debezium.data.VariableScaleDecimal" => new(LogicalKind.VariableDecimal),
        "org.apache.kafka.connect.data.Date" or "io.debezium.time.Date" => new(LogicalKind.Date),
        "org.apache.kafka.connect.data.Time" or "io.debezium.time.Time" => new(LogicalKind.Time, Millis),
        "io.debezium.time.MicroTime" => new(LogicalKind.Time, Micros),
        "io.debezium.time.NanoTime" => new(LogicalKind.Time, Nanos),
        "org.apache.kafka.connect.data.Timestamp" => new(LogicalKind.Timestamp, Millis),
        "io.debezium.time.Timestamp" => new(LogicalKind.LocalTimestamp, Millis) { TakesUtc = true },
        "io.debezium.time.MicroTimestamp" => new(LogicalKind.LocalTimestamp, Micros) { TakesUtc = true },
        "io.debezium.time.NanoTimestamp" => new(LogicalKind.LocalTimestamp, Nanos) { TakesUtc = true },
        _ => None,
    };

    public static LogicalType OfDecimal(int scale, int? precision)
    {
        int digits = precision is > 0 and < Decimals.MaxDigits ? precision.Value : Decimals.MaxDigits;
        return Decimals.IsScale(scale) ? new(LogicalKind.Decimal, scale, digits) : None;
    }

    private static int? NumberOf(JsonValue? parameter) =>
        parameter?.Text is { Length: <= MaxParameterLength } text && int.TryParse(text, CultureInfo.InvariantCulture, out int number)
            ? number
            : null;
}
