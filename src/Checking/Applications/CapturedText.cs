using System.Text;
using System.Text.RegularExpressions;
using Compat.Checking.Setup;

namespace Compat.Checking.Applications;

/// <summary>What processes print. Beyond its limit, it keeps the start and the end. It is thread-safe.</summary>
internal sealed partial class CapturedText(int maxLength = 1 << 20)
{
    private const int MaxLineLength = 400;

    private readonly Lock _lock = new();
    private readonly StringBuilder _text = new();
    private string? _start;

    public bool IsCut => _start is not null;

    public static List<string> LastLines(string text, int count) =>
    [
        .. text.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries).TakeLast(count)
            .Select(line => Wording.Shorten(Color().Replace(line, ""), MaxLineLength)),
    ];

    public void Append(ReadOnlySpan<char> text)
    {
        lock (_lock)
        {
            _text.Append(text);
            if (_text.Length > maxLength)
            {
                _start ??= $"{_text.ToString(0, maxLength / 4)}\n[part of the log is left out]\n";
                _text.Remove(0, _text.Length - (maxLength / 2));
            }
        }
    }

    /// <summary>Reads until the stream ends or is closed.</summary>
    public async Task ReadAsync(Stream stream)
    {
        char[] buffer = new char[4096];
        try
        {
            using var reader = new StreamReader(stream, leaveOpen: true);
            while (await reader.ReadAsync(buffer) is > 0 and var count)
            {
                Append(buffer.AsSpan(0, count));
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException or OperationCanceledException)
        {
            // The process was disposed of.
        }
    }

    public override string ToString()
    {
        lock (_lock)
        {
            return $"{_start}{_text}";
        }
    }

    [GeneratedRegex(@"\e\[[0-9;]*m")]
    private static partial Regex Color();
}
