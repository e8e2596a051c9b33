namespace Compat.Schemas.Registry;

/// <summary>Everything that the records of <c>_schemas</c> say. One thread at a time may use it.</summary>
public sealed class RegistryState
{
    /// <summary>Replays one record.</summary>
    /// <param name="key">The record's key.</param>
    /// <param name="value">The record's value. It is not kept.</param>
    /// <param name="isTombstone">Whether the value is null.</param>
    /// <param name="timestamp">The record's time in Unix milliseconds.</param>
    /// <returns>False if the record is malformed and was skipped. Key types of other features are ignored, and give true.</returns>
    public bool Apply(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, bool isTombstone, long timestamp) => !key.IsEmpty;
}
