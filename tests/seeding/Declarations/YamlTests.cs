using System.Text;
using Compat.Seeding.Sources;
using Compat.Text.Yaml;
using CsCheck;

namespace Compat.Seeding.Tests.Declarations;

public sealed class YamlTests
{
    private const string Clean = "# Café\ntopics:\n  orders:\n    partitions: 3\n    configs: {cleanup.policy: compact}\n";

    [Fact]
    public void Own_keys_win_over_merged_ones_and_the_first_merged_map_over_the_second() => Assert.Equal(
        ["a 1 2 retention.ms=5", "b 7 3", "null -1 -1"],
        Declared.Yaml("""
            x-small: &small {partitions: 1}
            large: &large {partitions: 9, replication: 2}
            topics:
              a:
                <<: [*small, *large]
                configs: {retention.ms: 5}
              b: {replication: 3, <<: *large, partitions: 7}
            ---
            ---
            topics:
              null:
            """).Topics());

    [Theory]
    [InlineData("utf-8", true, "\r\n")]
    [InlineData("utf-8", false, "\r")]
    [InlineData("utf-16", true, "\r\n")]
    [InlineData("utf-16BE", true, "\n")]
    [InlineData("utf-8", false, " \n\n")]
    public void A_file_is_read_however_an_editor_saved_it(string encodingName, bool hasMark, string lineEnd)
    {
        var encoding = Encoding.GetEncoding(encodingName);
        var declared = new Declared { Files = { ["a.yaml"] = [.. hasMark ? encoding.Preamble : [], .. encoding.GetBytes(Clean.ReplaceLineEndings(lineEnd))] } };
        Assert.Equal(["orders 3 -1 cleanup.policy=compact"], declared.Topics());
    }

    [Theory]
    [InlineData("""{"topics":{"\u0061":{"partitions":3,"configs":{"preallocate":true}}},"x-note":"\ud83d\ude00 \/"}""")]
    [InlineData("{\r\n\t// note: a\r\n\t\"topics\": {\r\n\t\t\"a\":\t{\"partitions\": \"3\", \"configs\": {\"preallocate\": true},},\r\n\t}\r\n}\r\n")]
    [InlineData("""[{"apiVersion": "kafka.strimzi.io/v1", "kind": "KafkaTopic", "metadata": {"name": "a"}, "spec": {"partitions": 3.0, "config": {"preallocate": "true"}}}]""")]
    public void Json_is_read(string text) => Assert.Equal(["a 3 -1 preallocate=true"], new Declared { ["a.json"] = text }.Topics());

    [Theory]
    [InlineData("topics:\n  a: {}\n  a: {}", "a.yaml:3: the key \"a\" is given twice, first on line 2")]
    [InlineData("topics:\n\ta: {}", "a.yaml:2: ", "spaces, not tabs")]
    [InlineData("topics:\n  a:\n    partitions: {{ .Values.count }}", "a.yaml:3: ", "render the template")]
    [InlineData("topics:\n  a: 1\n b: 2\n", "a.yaml:3: not valid")]
    [InlineData("topics: &t\n  a: *t", "a.yaml:2: ", "anchor")]
    [InlineData("x-a: &a {}\n---\ntopics: *a", "a.yaml:3: ", "anchor")]
    [InlineData("topics:\n  a: {<<: 5}", "a.yaml:2: expected keys with values")]
    [InlineData("topics:\n  a:\0\n  b:", "a.yaml:2: the file has a zero byte")]
    [InlineData("{\"value\": 1}\n{\"value\": 2}", "a.yaml:2: ", ".jsonl")]
    [InlineData("orders", "a.yaml:1: expected topics:")]
    public void Malformed_text_is_refused_with_its_line(string text, string start, string advice = "")
    {
        string error = Declared.Yaml(text).Error();
        Assert.StartsWith(start, error, StringComparison.Ordinal);
        Assert.Contains(advice, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[")]
    [InlineData("{a: ")]
    [InlineData("- ")]
    [InlineData("? ")]
    [InlineData("[\n")]
    public void Nesting_is_limited(string level) =>
        Assert.Contains("nested more than", Declared.Yaml(string.Concat(Enumerable.Repeat(level, 200_000))).Error(), StringComparison.Ordinal);

    [Theory]
    [InlineData("[*a#, *a#, *a#]", "aliases repeat more than")]
    [InlineData("{<<: [*a#, *a#]}", "aliases repeat more than")]
    [InlineData("[*a#]", "nested more than")]
    public void Aliases_are_limited(string step, string reason) => Assert.Contains(
        reason,
        Declared.Yaml("x-0: &a0 {k: v}\n" + string.Concat(Enumerable.Range(0, 200).Select(i => $"x-{i + 1}: &a{i + 1} {step.Replace("#", $"{i}", StringComparison.Ordinal)}\n"))).Error(),
        StringComparison.Ordinal);

    [Fact]
    public void Many_topics_may_share_one_anchor() => Assert.Equal(
        20_000, Declared.Yaml("x-t: &t {partitions: 2, configs: {retention.ms: 1}}\ntopics:\n" + string.Concat(Enumerable.Range(0, 20_000).Select(i => $"  t{i}: *t\n"))).Read().Topics.Count);

    [Fact]
    public void The_size_is_limited() => Assert.StartsWith("a.yaml: ", Declared.Yaml(new string('#', YamlReader.MaxBytes + 1)).Error(), StringComparison.Ordinal);

    [Fact]
    public void A_damaged_file_is_read_or_refused_with_a_line()
    {
        string[] pieces = ["", "", "\n", " ", "\t", ": ", "- ", "? ", ",", "[", "]", "{", "}", "&a ", "*a", "<<: ", "!", "!!str ", "!<%zz> ", "%YAML 9", "%TAG ", "\"", "'", "\\U", "\\ud800", "|9", ">", "#", "\n---\n", "\n...\n", "~", "\u0085", "😀"];
        Gen.Select(Gen.OneOf(GitOpsTests.State, ResourceTests.User + ResourceTests.Secret, Clean), Gen.Select(Gen.Int[0, 5000], Gen.Int[0, 12], Gen.OneOf(pieces)).Array[1, 4]).ForAll(
            (text, edits) =>
            {
                foreach ((int position, int length, string piece) in edits)
                {
                    int start = position % (text.Length + 1);
                    text = text[..start] + piece + text[Math.Min(start + length, text.Length)..];
                }

                if (Record.Exception(Declared.Yaml(text).Read) is { } error)
                {
                    Assert.Matches(@"^a\.yaml:\d+: ", error is SeedException ? error.Message : error.ToString());
                }
            },
            iter: 3000);
    }
}
