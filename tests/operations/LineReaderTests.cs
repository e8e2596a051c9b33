using System.Text;
using Compat.Operations.Records;

namespace Compat.Operations.Tests;

public sealed class LineReaderTests
{
    [Theory]
    [InlineData("", "")]
    [InlineData("\n", "[]")]
    [InlineData("a\r\n\n  b  \nc\rlast", "[a][][  b  ][c][last]")]
    [InlineData("a\r\rb\r\n\r\n", "[a][][b][]")]
    [InlineData("a\rb\nc", "[a][b][c]")]
    [InlineData("12345678\n123456789\nok\r123456789012\n123456789", "[12345678]9[ok]129")]
    public async Task Lines_do_not_depend_on_the_size_of_reads(string input, string expected)
    {
        for (int step = 1; step <= input.Length + 1; step++)
        {
            var seen = new StringBuilder();
            var reader = new LineReader(new SteppedStream(input, step), 8, line => seen.Append('[').Append(Encoding.UTF8.GetString(line.Span)).Append(']'), length => seen.Append(length));

            await reader.ReadAsync(TestContext.Current.CancellationToken);

            Assert.Equal(expected, seen.ToString());
        }
    }

    [Fact]
    public async Task A_line_may_be_longer_than_the_buffer()
    {
        string[] lines = ["a", new('b', 900_000), "c"];
        List<string> seen = [];

        await new LineReader(new SteppedStream(string.Join('\n', lines), 70_000), 1 << 20, line => seen.Add(Encoding.UTF8.GetString(line.Span)), _ => Assert.Fail())
            .ReadAsync(TestContext.Current.CancellationToken);

        Assert.Equal(lines, seen);
    }

    private sealed class SteppedStream(string text, int step) : MemoryStream(Encoding.UTF8.GetBytes(text))
    {
        public override int Read(byte[] buffer, int offset, int count) => base.Read(buffer, offset, Math.Min(count, step));
    }
}
