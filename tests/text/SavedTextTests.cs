using System.Text;

namespace Compat.Text.Tests;

public sealed class SavedTextTests
{
    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public void A_mark_names_the_encoding(string name)
    {
        const string Price = "5 \u20ac \U0001F600";
        var encoding = Encoding.GetEncoding(name);

        Assert.Equal(Price, SavedText.Decode([.. encoding.Preamble, .. encoding.GetBytes(Price)], "f"));
    }

    [Theory]
    [InlineData("610A628063", "Line 2 has bytes that are not UTF-8")]
    [InlineData("0A0A61E282", "Line 3 has bytes that are not UTF-8")]
    public void Only_a_properties_file_may_be_Latin1(string hex, string cause)
    {
        byte[] content = Convert.FromHexString(hex);

        Assert.StartsWith($"f: {cause}", Assert.Throws<IOException>(() => SavedText.Decode(content, "f")).Message, StringComparison.Ordinal);
        Assert.Equal(content, Encoding.Latin1.GetBytes(SavedText.DecodeProperties(content, "f")));
    }

    [Theory]
    [InlineData("EFBBBF6180", "Line 1 has bytes that are not UTF-8")]
    [InlineData("FFFE610000D86100", SavedText.InvalidAfterMark)]
    [InlineData("FEFF006100", SavedText.InvalidAfterMark)]
    [InlineData("6100FC00", SavedText.UnmarkedUtf16)]
    [InlineData("00610062", SavedText.UnmarkedUtf16)]
    public void No_file_may_contradict_its_mark_or_be_UTF16_without_one(string hex, string cause)
    {
        byte[] content = Convert.FromHexString(hex);

        Assert.StartsWith($"f: {cause}", Assert.Throws<IOException>(() => SavedText.Decode(content, "f")).Message, StringComparison.Ordinal);
        Assert.StartsWith($"f: {cause}", Assert.Throws<IOException>(() => SavedText.DecodeProperties(content, "f")).Message, StringComparison.Ordinal);
    }
}
