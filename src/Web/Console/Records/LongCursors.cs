using System.IO.Hashing;

namespace Compat.Web.Console.Records;

/// <summary>The cursors of topics with thousands of partitions, under a hash of their content. They hold only offsets.</summary>
internal sealed class LongCursors
{
    private const int MaxBytes = 16 << 20;

    private readonly Lock _lock = new();
    private Dictionary<string, byte[]> _newer = [];
    private Dictionary<string, byte[]> _older = [];
    private int _newerBytes;

    public string Keep(byte[] bytes)
    {
        string name = $"~{XxHash3.HashToUInt64(bytes):x}";
        lock (_lock)
        {
            if (_newer.TryAdd(name, bytes))
            {
                _newerBytes += bytes.Length;
            }

            if (_newerBytes > MaxBytes / 2)
            {
                _older = _newer;
                _newer = [];
                _newerBytes = 0;
            }
        }

        return name;
    }

    public byte[] Find(string name)
    {
        lock (_lock)
        {
            byte[] bytes = _newer.GetValueOrDefault(name) ?? _older.GetValueOrDefault(name)
                ?? throw Cursor.Expired(
                    "A cursor of so many partitions is kept only by the broker that gave it, and only while it is in use.");
            Keep(bytes);
            return bytes;
        }
    }
}
