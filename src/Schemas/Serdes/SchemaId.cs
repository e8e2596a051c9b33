using System.Globalization;

namespace Compat.Schemas.Serdes;

/// <summary>How a record names its schema.</summary>
/// <param name="Number">The id. It is unique within a context.</param>
/// <param name="Guid">The GUID as text, which replaces the number; null if the record has the number.</param>
public sealed record SchemaId(int Number, string? Guid = null)
{
    /// <summary>False for a number below 1. Registries count from 1, while small binary numbers begin with zeros.</summary>
    public bool IsPlausible => Guid is not null || Number > 0;

    /// <summary>The GUID or the number.</summary>
    public override string ToString() => Guid ?? Number.ToString(CultureInfo.InvariantCulture);
}
