using Compat.Wire.Records;

namespace Compat.Simulation.Damage;

/// <summary>A batch with a valid checksum, and its place on a disk.</summary>
internal sealed record PlacedBatch(string Path, int Position, RecordBatch Batch);
