using Compat.Text.Times;

namespace Compat.Text.Tests;

public class DurationTextTests
{
    [Theory]
    [InlineData("500ms", 0.5)]
    [InlineData("45", 45)]
    [InlineData("45s", 45)]
    [InlineData("1.5m", 90)]
    [InlineData(".5h", 1800)]
    [InlineData("1d", 86_400)]
    [InlineData("+1e2 s", 100)]
    [InlineData("2592000000ms", 2_592_000)]
    public void A_duration_is_read_in_its_unit(string text, double seconds) => Assert.Equal(seconds, DurationText.ParseSeconds(text));

    [Theory]
    [InlineData("")]
    [InlineData("ms")]
    [InlineData("-1s")]
    [InlineData("1,5m")]
    [InlineData("1h30m")]
    [InlineData("1M")]
    [InlineData("NaN")]
    [InlineData("1e999d")]
    public void Other_text_is_refused(string text) => Assert.Null(DurationText.ParseSeconds(text));
}
