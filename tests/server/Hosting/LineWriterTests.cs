using System.Collections.Concurrent;
using System.Text;
using Compat.Server.Logging;

namespace Compat.Server.Tests.Hosting;

/// <summary>The log goes to a pipe or a terminal whose reader may stand still or be gone, and the broker serves on.</summary>
public sealed class LineWriterTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact]
    public void Lines_are_written_in_their_order_before_the_writer_is_closed()
    {
        using var output = new Output();
        using (var writer = new LineWriter(output))
        {
            for (int i = 0; i < 100; i++)
            {
                writer.Write($"{i}");
            }
        }

        Assert.Equal(Enumerable.Range(0, 100).Select(i => $"{i}"), output.Lines);
    }

    [Fact]
    public void A_reader_that_stands_still_keeps_nobody_and_is_told_later_how_much_it_missed()
    {
        using var output = new Output();
        output.Hold();
        using var writer = new LineWriter(output);
        writer.Write("first");
        Assert.True(output.IsAsked.Wait(Patience));
        for (int i = 0; i < LineWriter.MaxWaiting + 5; i++)
        {
            writer.Write($"{i}");
        }

        output.Release();

        Eventually.Holds(() => output.Lines.Count == LineWriter.MaxWaiting + 2);
        Assert.Equal(("first", $"{LineWriter.MaxWaiting - 1}"), (output.Lines.First(), output.Lines.ElementAt(LineWriter.MaxWaiting)));
        Assert.StartsWith("(5 lines are missing here", output.Lines.Last(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_line_that_cannot_be_written_is_lost_and_nothing_else()
    {
        using var output = new Output { Failure = new IOException("No space left on device") };
        using var writer = new LineWriter(output);
        writer.Write("lost");
        Assert.True(output.IsAsked.Wait(Patience));
        output.Failure = null;
        writer.Write("written");
        Eventually.Holds(() => output.Lines.Contains("written"));
    }

    private sealed class Output : TextWriter
    {
        private readonly ManualResetEventSlim _isTaken = new(initialState: true);

        public ManualResetEventSlim IsAsked { get; } = new();

        public ConcurrentQueue<string> Lines { get; } = new();

        public IOException? Failure { get; set; }

        public override Encoding Encoding => Encoding.UTF8;

        public void Hold() => _isTaken.Reset();

        public void Release() => _isTaken.Set();

        public override void WriteLine(string? value)
        {
            IOException? failure = Failure;
            IsAsked.Set();
            _isTaken.Wait();
            if (failure is not null)
            {
                throw failure;
            }

            Lines.Enqueue(value!);
        }

        protected override void Dispose(bool disposing)
        {
            _isTaken.Dispose();
            IsAsked.Dispose();
            base.Dispose(disposing);
        }
    }
}
