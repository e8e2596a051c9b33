using System.Collections.Concurrent;
using Compat.Platform.Background;
using Xunit.Sdk;

namespace Compat.Tests;

/// <summary>Passes the internal errors in one output stream of a process to <see cref="UnexpectedExceptions"/>.</summary>
internal sealed class InternalErrorLines
{
    private const int MaxLinesPerError = 20;

    private readonly ITest? _owner = TestContext.Current.Test;
    private ConcurrentQueue<string>? _lines;

    public void Read(string? line)
    {
        if (line is null)
        {
            return;
        }

        if (line.Contains(InternalErrors.Marker, StringComparison.Ordinal))
        {
            ConcurrentQueue<string> lines = new([line]);
            _lines = lines;
            UnexpectedExceptions.Add(_owner, () => string.Join('\n', lines));
        }
        else if (_lines is { Count: < MaxLinesPerError })
        {
            _lines.Enqueue(line);
        }
    }
}
