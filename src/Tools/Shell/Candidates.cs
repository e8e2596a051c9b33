using Compat.Client.Admin;
using Compat.Client.Cluster;
using Compat.Tools.Framework;

namespace Compat.Tools.Shell;

/// <summary>The completions of the last word of a command line, from the declarations of the tools and from the cluster.</summary>
internal static class Candidates
{
    // A slow cluster must not freeze the shell.
    private const int LimitMs = 200;

    public static async Task<IEnumerable<string>> OfAsync(ToolRun run, string line)
    {
        string[] words = [.. line.Split([' ', '\t', '\n'], StringSplitOptions.RemoveEmptyEntries).Where(word => word != "\\").Select(word => word.Trim('"', '\''))];
        words = line.Length == 0 || char.IsWhiteSpace(line[^1]) ? [.. words, ""] : words;
        if (words is not [var program, .. var before, var current])
        {
            return [];
        }

        string? linked = ToolList.NameOfLink(program.Split('/', '\\')[^1]);
        IEnumerable<string> found = await OfProgramAsync(run, linked is null ? before : [linked, .. before], current);
        return found.Where(word => word.StartsWith(current, StringComparison.Ordinal)).Order(StringComparer.Ordinal);
    }

    private static async Task<IEnumerable<string>> OfProgramAsync(ToolRun run, string[] before, string current)
    {
        Dictionary<string, Command> others = run.Context.DeclareOtherCommands?.Invoke() ?? [];
        if ((before.FirstOrDefault() ?? current).StartsWith('-'))
        {
            before = ["start", .. before];
        }

        if (before is [] or ["help"])
        {
            return [.. ToolList.All().Select(tool => tool.Name), .. others.Keys, before is [] ? "help" : "tools"];
        }

        Command? command = ToolList.Find(before[0])?.Declare() ?? others.GetValueOrDefault(before[0]);
        return command is null ? [] : await OfToolAsync(run, command, before[1..], current);
    }

    private static async Task<IEnumerable<string>> OfToolAsync(ToolRun run, Command tool, string[] before, string current)
    {
        Command? subcommand = tool.Subcommands.FirstOrDefault(each => before.Contains(each.Name));
        List<Option> options = tool.OptionsOf(subcommand).FindAll(option => option is { RemovalAdvice: null });
        if (current.Split('=', 2) is [var name, _] && Find(name) is { } joined)
        {
            return (await ValuesAsync(joined)).Select(value => $"{name}={value}");
        }

        if (before is [.., var previous] && Find(previous) is { IsValue: null } open && (open.Arity != Arity.Optional || !current.StartsWith('-')))
        {
            return await ValuesAsync(open);
        }

        IEnumerable<string> names = options.Where(option => option.Replacement is null).Select(option => $"--{option.Name}");
        return current.StartsWith('-') ? names
            : subcommand is null && tool.Subcommands.Count > 0 ? tool.Subcommands.Select(each => each.Name!)
            : tool.Words switch
            {
                null => names,
                "SHELL" => ["bash", "zsh", "fish", "powershell"],
                "[NAME]" => (await NamesAsync(run, Completion.Topics, before)).Union(await NamesAsync(run, Completion.Groups, before)),
                var text when text.Contains("TOPIC", StringComparison.Ordinal) => await NamesAsync(run, Completion.Topics, before),
                _ => [],
            };

        Option? Find(string word) => word.StartsWith('-') ? options.Find(option => option.Arity != Arity.None && word.TrimStart('-') is var bare && (bare == option.Name || bare == option.ShortName)) : null;

        async Task<string[]> ValuesAsync(Option option) => option.Completion is Completion.Topics or Completion.Groups ? await NamesAsync(run, option.Completion, before) : option.SuggestedValues;
    }

    private static async Task<string[]> NamesAsync(ToolRun run, Completion kind, string[] words)
    {
        try
        {
            // Other users choose group names, and a shell would interpret special characters.
            IEnumerable<string> names = await AskAsync(run, kind, words).WaitAsync(TimeSpan.FromMilliseconds(LimitMs), run.Time);
            return [.. names.Where(name => name.Length > 0 && name.All(letter => char.IsAsciiLetterOrDigit(letter) || "._-:/@+".Contains(letter, StringComparison.Ordinal)))];
        }
        catch (Exception e) when (e is TimeoutException || ToolException.From(e) is not null)
        {
            return [];
        }
    }

    private static async Task<IEnumerable<string>> AskAsync(ToolRun run, Completion kind, string[] words)
    {
        string? file = ValueOf(words, "--command-config", "--consumer.config", "--producer.config");
        Dictionary<string, string> properties = run.ClientProperties();
        properties.SetAll(file is null ? [] : run.Files.ReadProperties(file is ['~', '/', ..] ? run.Context.Variable("HOME") + file[1..] : file));
        properties["bootstrap.servers"] = ValueOf(words, "--bootstrap-server", "-b") ?? properties.GetValueOrDefault("bootstrap.servers", run.DefaultServers());
        properties["default.api.timeout.ms"] = "0";
        KafkaClient client = await run.ConnectAsync(properties);
        return kind == Completion.Topics ? (await client.DescribeTopicsAsync(null)).Select(topic => topic.Name) : (await client.ListGroupsAsync()).Select(group => group.GroupId);
    }

    private static string? ValueOf(string[] words, params string[] names) => words
        .Select((word, index) => word.Split('=', 2) is var parts && names.Contains(parts[0]) ? parts.ElementAtOrDefault(1) ?? words.ElementAtOrDefault(index + 1) : null)
        .LastOrDefault(value => value is not null);
}
