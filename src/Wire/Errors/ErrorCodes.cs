namespace Compat.Wire;

/// <summary>The name, message and retriability of each error code. The last two are generated from Errors.kapi.</summary>
public static partial class ErrorCodes
{
    /// <summary>The code as Kafka writes it, such as BROKER_NOT_AVAILABLE.</summary>
    public static string KafkaName(this ErrorCode code) =>
        string.Concat(code.ToString().Select((letter, i) => i > 0 && char.IsUpper(letter) ? $"_{letter}" : $"{char.ToUpperInvariant(letter)}"));
}
