using Compat.Platform.Shells;
using CsCheck;

namespace Compat.Platform.Tests;

public sealed class ShellRulesTests
{
    private const string BatchStart = "/d /e:on /v:off /s /c \"\"t.cmd\" ";

    private static readonly Gen<string> HostileWord = Gen.String[Gen.Char["a \"\\&|<>^()!'`$"], 0, 12];

    [Theory]
    [InlineData("--info", "--info")]
    [InlineData("", "\"\"")]
    [InlineData("a=b", "\"a=b\"")]
    [InlineData("paid|refunded", "\"paid|refunded\"")]
    [InlineData("%PATH%", "\"%%cd:~,%PATH%%cd:~,%\"")]
    public void A_batch_file_gets_quoted_arguments(string word, string expected) =>
        Assert.Equal($"{BatchStart}{expected}\"", BatchFile.InterpreterArguments("t.cmd", [word]));

    [Theory]
    [InlineData("a\nb")]
    [InlineData("a\r")]
    [InlineData("\0")]
    public void A_batch_file_gets_no_line_break(string word) => Assert.Null(BatchFile.InterpreterArguments("t.cmd", [word]));

    [Fact]
    public void Any_arguments_reach_the_program_behind_a_batch_file() => HostileWord.Array[1, 4].ForAll(words =>
    {
        string line = BatchFile.InterpreterArguments("t.cmd", words)![BatchStart.Length..^1];
        AssertIsOneCommand(line);
        Assert.Equal(words, WindowsCommandLine.Split(line, keepsJson: false));
    });

    [Theory]
    [InlineData("npm.CMD", true)]
    [InlineData("t.bat. .", true)]
    [InlineData("t.bat.exe", false)]
    public void Every_spelling_of_a_batch_file_is_recognized(string name, bool isBatch) => Assert.Equal(isBatch, BatchFile.HasExtension(name));

    [Fact]
    public void A_link_does_not_depend_on_the_code_page()
    {
        string home = Path.GetFullPath("Jörg");
        string line = BatchFile.ForwardingLine([Path.Combine(home, "100%.exe"), "topics"], Path.Combine(home, "bin"));
        Assert.Equal($"@\"%~dp0..{Path.DirectorySeparatorChar}100%%.exe\" \"topics\" %*", line);
    }

    [Theory]
    [InlineData(@"C:\a.tar", @"C:\a.tar")]
    [InlineData("a b&c", "\"a b&c\"")]
    [InlineData("-Da.b=1", "\"-Da.b=1\"")]
    [InlineData("$(a)`\u201D", "\"`$(a)```\u201D\"")]
    [InlineData("%\n", "\"$([char]37)$([char]10)\"")]
    public void A_suggestion_is_literal_in_PowerShell(string word, string expected) => Assert.Equal(expected, ShellQuoting.ForWindows(word));

    [Fact]
    public void A_suggestion_is_one_command_in_cmd() =>
        HostileWord.Array[1, 4].ForAll(words => AssertIsOneCommand(string.Join(' ', words.Select(ShellQuoting.ForWindows))));

    [Fact]
    public void Scripts_use_the_escapes_of_their_shell()
    {
        Assert.Equal(@"'a\'\''b'", ShellQuoting.ForShScript(@"a\'b"));
        Assert.Equal(@"'a\\'\''b'", ShellQuoting.ForFish(@"a\'b"));
        Assert.Equal("\"J$([char]246)rg`$\"", ShellQuoting.ForPowerShellScript("Jörg$"));
    }

    [Theory]
    [InlineData("""{"id":2,"item":"Köln"} x""", """{"id":2,"item":"Köln"}|x""")]
    [InlineData(""" "{"a": "b c"}" "x y" """, """{"a": "b c"}|x y""")]
    [InlineData("""{"a":"b \"c\\"} [""]""", """{"a":"b \"c\\"}|[""]""")]
    [InlineData("""-K : ann:{"a":1}""", """-K|:|ann:{"a":1}""")]
    [InlineData("""{\"a\":1} "{""a"":1}" "[1, 2]" """, """{"a":1}|{"a":1}|[1, 2]""")]
    [InlineData(""" "a\"b" {"a b" "open""", """a"b|{a b|open""")]
    public void JSON_keeps_its_quotation_marks(string line, string expected)
    {
        string[] received = [.. WindowsCommandLine.Split(line, keepsJson: false)];
        Assert.Equal(expected.Split('|'), WindowsCommandLine.RestoreJson(received, $"\"C:\\a b\\dotnet\" compat.dll {line}"));
    }

    [Theory]
    [InlineData("send orders 'two apples'", 3)]
    [InlineData("""send orders '{"id":1}'""", 3)]
    [InlineData("pull orders --where 'id=7'", 4)]
    [InlineData("--override='log.dirs=data'", 1)]
    [InlineData("run --env A='{bootstrap}' -- app", 3)]
    [InlineData("run --env 'A={bootstrap}' -- app", null)]
    [InlineData("send orders \"'quoted'\" O'Neill 'tis", null)]
    [InlineData("check --results \"select id where state='paid'\"", null)]
    public void Single_quotes_that_cmd_leaves_get_a_warning(string line, int? position)
    {
        string? warning = SingleQuotes.FindWarning([.. WindowsCommandLine.Split(line, keepsJson: false)], line);

        Assert.Equal(position is null, warning is null);
        Assert.True(warning is null || warning.Contains($"argument {position} ", StringComparison.Ordinal), warning);
    }

    [Theory]
    [InlineData(true, "gradlew", "", "here/gradlew.bat")]
    [InlineData(true, "gradlew.bat", "", "here/gradlew.bat")]
    [InlineData(true, "gradlew", "NoDefaultCurrentDirectoryInExePath=1", null)]
    [InlineData(true, "npm", "", "here/bin/npm.exe")]
    [InlineData(true, "npm", "PATHEXT=.JS;.CMD;.EXE", "here/bin/npm.cmd")]
    [InlineData(true, "other/npm", "", null)]
    [InlineData(false, "gradlew", "", null)]
    [InlineData(false, "npm", "", "here/bin/npm")]
    public void Programs_are_found_as_in_the_shell(bool isWindows, string name, string setting, string? expected)
    {
        string[] files = ["here/gradlew", "here/gradlew.bat", "here/bin/npm", "here/bin/npm.js", "here/bin/npm.cmd", "here/bin/npm.exe"];
        Dictionary<string, string> variables = new() { ["PATH"] = isWindows ? "none;;\"bin\"" : "none:bin" };
        if (setting.Split('=') is [var variable, var value])
        {
            variables[variable] = value;
        }

        var search = new ProgramSearch(isWindows, variables.GetValueOrDefault, path => files.Contains(path.Replace('\\', '/')));
        Assert.Equal(expected, search.Find(name, "here")?.Replace('\\', '/'));
    }

    // For cmd.exe, every quotation mark starts or ends a quotation.
    private static void AssertIsOneCommand(string line) =>
        Assert.DoesNotMatch("[&|<>^()]", string.Concat(line.Split('"').Where((_, index) => index % 2 == 0)));
}
