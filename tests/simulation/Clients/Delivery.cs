namespace Compat.Simulation.Clients;

/// <summary>The acknowledgement of a batch.</summary>
/// <param name="Offset">Its first offset, if the broker has named one.</param>
/// <param name="IsLate">Whether it was retried for so long that its producer may have expired, which allows a duplicate.</param>
internal readonly record struct Delivery(long? Offset, bool IsLate);
