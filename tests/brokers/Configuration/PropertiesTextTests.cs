using System.Text;
using Compat.Brokers.Configuration.Sources;
using Compat.Text;
using Compat.Text.Settings;

namespace Compat.Brokers.Tests.Configuration;

public class PropertiesTextTests
{
    [Theory]
    [InlineData("a=b", "a", "b")]
    [InlineData("a:b", "a", "b")]
    [InlineData("a b", "a", "b")]
    [InlineData("a\tb", "a", "b")]
    [InlineData("  a  =  b c ", "a", "b c ")]
    [InlineData("a : = b", "a", "= b")]
    [InlineData("a", "a", "")]
    [InlineData("a=", "a", "")]
    [InlineData("a=b=c", "a", "b=c")]
    [InlineData("listeners=PLAINTEXT://:9092,X://[::1]:1", "listeners", "PLAINTEXT://:9092,X://[::1]:1")]
    [InlineData(@"a\ b=c", "a b", "c")]
    [InlineData(@"a\=b=c", "a=b", "c")]
    [InlineData(@"a=b\\", "a", @"b\")]
    [InlineData(@"a=C:\\data\\x", "a", @"C:\data\x")]
    [InlineData(@"a=\t\n\r\f\z", "a", "\t\n\r\fz")]
    [InlineData(@"a=\u00e9\u4E2D", "a", "\u00e9\u4E2D")]
    [InlineData("a=b # not a comment", "a", "b # not a comment")]
    public void A_line_is_read_as_Java_reads_it(string line, string name, string value)
    {
        ConfigAssignment assignment = Assert.Single(PropertiesText.Parse(line, "f"));
        Assert.Equal((name, value), (assignment.Name, assignment.Value));
    }

    [Theory]
    [InlineData(@"log.dirs=C:\temp\new records", @"C:\temp\new records")]
    [InlineData(@"log.dirs = d:\a,E:\users\b", @"d:\a,E:\users\b")]
    [InlineData("log.dirs=C:\\data\\\nnode.id=1", @"C:\data\")]
    [InlineData(@"log.dirs=C:/data", "C:/data")]
    public void A_path_of_Windows_may_be_written_as_it_is_typed(string text, string value) =>
        Assert.Equal(value, PropertiesText.Parse(text, "f")[0].Value);

    [Theory]
    [InlineData("")]
    [InlineData("\n \t\n")]
    [InlineData("# a=b")]
    [InlineData("  ! a=b")]
    [InlineData("# a=b \\")]
    public void Comments_and_blank_lines_say_nothing(string text) => Assert.Empty(PropertiesText.Parse(text, "f"));

    [Fact]
    public void A_backslash_at_the_end_continues_the_line_and_drops_the_next_one_s_indentation()
    {
        ConfigAssignment assignment = Assert.Single(PropertiesText.Parse("a = x,\\\r\n    y,\\\r\n\t# z", "f"));
        Assert.Equal("x,y,# z", assignment.Value);
    }

    [Fact]
    public void An_escaped_backslash_at_the_end_does_not_continue_the_line() =>
        Assert.Equal([@"x\", "y"], PropertiesText.Parse("a=x\\\\\nb=y", "f").Select(assignment => assignment.Value));

    [Fact]
    public void A_comment_is_not_continued() =>
        Assert.Equal("b", Assert.Single(PropertiesText.Parse("# x \\\nb=y", "f")).Name);

    [Fact]
    public void Assignments_know_the_line_they_begin_on() =>
        Assert.Equal(["line 2 of f", "line 4 of f"], PropertiesText.Parse("#\na=1,\\\n2\nb=3", "f").Select(assignment => assignment.Origin));

    [Fact]
    public void Only_line_feeds_and_carriage_returns_end_a_line() =>
        Assert.Equal(["1\u0085\u2028x", "2", "3", "4"], PropertiesText.Parse("a=1\u0085\u2028x\r\nb=2\n\fc=3\rd=4", "f").Select(assignment => assignment.Value));

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    [InlineData("iso-8859-1")]
    public void A_file_is_read_in_the_encoding_it_was_saved_in(string name)
    {
        const string Text = "broker.rack=Z\u00fcrich";
        Encoding encoding = Encoding.GetEncoding(name);
        Assert.Equal(Text, SavedText.DecodeProperties([.. encoding.Preamble, .. encoding.GetBytes(Text)], "f"));
        if (name == "utf-8")
        {
            Assert.Equal(Text, SavedText.DecodeProperties(encoding.GetBytes(Text), "f"));
        }
    }

    [Theory]
    [InlineData(@"a=\u12")]
    [InlineData(@"a=\uzzzz")]
    public void A_malformed_escape_is_refused_with_its_line(string line) =>
        Assert.Contains("line 1 of f", Assert.Throws<ConfigException>(() => PropertiesText.Parse(line, "f")).Message, StringComparison.Ordinal);
}
