using Compat.Wire.Records;

namespace Compat.Seeding.Saving;

/// <summary>How a state is saved.</summary>
/// <param name="Compression">The file's compression.</param>
/// <param name="WithPasswords">Whether the file has the SCRAM credentials.</param>
/// <param name="AllowsIncomplete">Whether missing and damaged records are a warning instead of an error.</param>
public sealed record SaveOptions(CompressionType Compression, bool WithPasswords, bool AllowsIncomplete);
