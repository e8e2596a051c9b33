using Compat.Wire;
using Microsoft.Win32.SafeHandles;

namespace Compat.Load.Bare;

/// <summary>A range of a partition's file.</summary>
internal sealed record BareRecords(SafeFileHandle File, long Position, int Size) : IRecordsSource
{
    public void Read(int offset, Span<byte> destination) => RandomAccess.Read(File, destination, Position + offset);
}
