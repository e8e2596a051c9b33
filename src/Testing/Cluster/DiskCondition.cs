using Compat.Platform.Files;

namespace Compat.Testing.Cluster;

/// <summary>The simulated state of a broker's disk, which outlasts its processes.</summary>
internal sealed class DiskCondition
{
    /// <summary>Whether no file can grow.</summary>
    public bool IsFull { get; set; }

    /// <summary>Whether every access fails.</summary>
    public bool IsBroken { get; set; }

    public void ThrowIfBroken()
    {
        if (IsBroken)
        {
            throw new IOException("Input/output error");
        }
    }

    public void ThrowIfNoSpace(long growth)
    {
        if (IsFull && growth > 0)
        {
            throw new StorageFullException("No space left on device");
        }
    }
}
