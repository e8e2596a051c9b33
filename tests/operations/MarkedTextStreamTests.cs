using System.Text;
using Compat.Operations.Records;

namespace Compat.Operations.Tests;

public sealed class MarkedTextStreamTests
{
    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void Read_converts_marked_text_to_UTF8(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        string text = string.Concat(Enumerable.Repeat("\u00e4\U0001F600\r\n", 40_000));
        Assert.Equal(Encoding.UTF8.GetBytes(text), ReadAll([.. encoding.Preamble, .. encoding.GetBytes(text)]));
    }

    [Theory]
    [InlineData("")]
    [InlineData("EFBB")]
    [InlineData("FF610A")]
    [InlineData("61000A00")]
    public void Read_leaves_binary_input_intact(string hex) => Assert.Equal(hex, Convert.ToHexString(ReadAll(Convert.FromHexString(hex))));

    [Fact]
    public void Read_throws_for_truncated_UTF16() =>
        Assert.Throws<InvalidDataException>(() => ReadAll(Convert.FromHexString("FFFE61000A0062")));

    [Theory]
    [InlineData("61000A00")]
    [InlineData("0061000A")]
    public void Read_refuses_UTF16_without_a_mark_if_the_input_must_be_text(string hex) =>
        Assert.Throws<InvalidDataException>(() => ReadAll(Convert.FromHexString(hex), InputKind.Text));

    private static byte[] ReadAll(byte[] input, InputKind kind = InputKind.TextOrBinary)
    {
        var output = new MemoryStream();
        new MarkedTextStream(new MemoryStream(input), kind).CopyTo(output);
        return output.ToArray();
    }
}
