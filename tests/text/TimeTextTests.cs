using Compat.Text.Times;

namespace Compat.Text.Tests;

public class TimeTextTests
{
    private static readonly TimeText Times = new(10_000_000);

    [Theory]
    [InlineData("2026-01-01", 1_767_225_600_000)]
    [InlineData("2026-01-01T00:00:10.654321Z", 1_767_225_610_654)]
    [InlineData("2026-01-01 05:30+0530", 1_767_225_600_000)]
    [InlineData("Thu, 01 Jan 2026 00:00:00 GMT", 1_767_225_600_000)]
    [InlineData("1767225600000", 1_767_225_600_000)]
    [InlineData("@0", 0)]
    [InlineData("2h", 2_800_000)]
    [InlineData("-2h", 2_800_000)]
    [InlineData("+2h", 17_200_000)]
    [InlineData("1.5m", 9_910_000)]
    [InlineData("+1001ms", 10_001_001)]
    [InlineData("-2147483648d", 0)]
    [InlineData("1969-12-31T23:59:59.999Z", 0)]
    public void An_unambiguous_time_is_parsed(string text, long expected) => Assert.Equal(expected, Times.ParseStrictBound(text));

    [Theory]
    [InlineData("1767225600")]
    [InlineData("1767225600000000")]
    [InlineData("01/05/2026")]
    [InlineData("1.5")]
    [InlineData("2026-02-31")]
    [InlineData("-1")]
    [InlineData("+2147483647d")]
    [InlineData("2026-01-01T00:00 02:00")]
    [InlineData("1767225600000ms")]
    [InlineData(" 2h")]
    [InlineData("-+2h")]
    [InlineData("")]
    public void Another_unit_or_an_ambiguous_date_is_refused(string text) => Assert.Null(Times.ParseStrictBound(text));
}
