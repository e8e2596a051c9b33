using Compat.Tools.Framework;

namespace Compat.Tools.Groups;

/// <summary>The options that the tools for consumer, share and streams groups share, and their checks.</summary>
internal static class GroupOptions
{
    public static string[] Actions => ["list", "describe", "delete", "reset-offsets", "delete-offsets"];

    public static Option[] Declare(GroupKind kind) =>
    [
        Connection.BootstrapServer(),
        Connection.CommandConfig(),
        Option.Flag("list", $"print the names of {kind.Type} groups"),
        Option.Flag("describe", "print the offsets and lag, the members or the state of groups"),
        Option.Flag("delete", "delete groups that have no members, with their offsets"),
        Option.Flag("reset-offsets", "move the offsets of groups that have no members"),
        Option.Flag("delete-offsets", "delete a group's offsets for some topics"),
        Option.Value("group", "GROUP", "the group").Repeated(),
        Option.Flag("all-groups", $"all {kind.Type} groups"),
        Option.Value(kind.TopicOption, "TOPIC", "a topic whose offsets are reset or deleted; TOPIC:0,1 selects partitions").Repeated(),
        Option.Flag(kind.AllTopicsOption, "all topics for which the group has offsets"),
        Option.Flag("offsets", "with --describe, print offsets and lag (default)"),
        Option.Flag("members", "with --describe, print the members"),
        Option.OptionalValue("state", "STATES", "with --describe, print the state; with --list, add the state and optionally keep only these").Suggests(kind.States),
        Option.Flag("verbose", "with --describe, add epochs and assignments"),
        Option.Flag("execute", "apply the reset"),
        Option.Flag("dry-run", "print the new offsets and change nothing"),
        Option.Flag("export", "print the new offsets as CSV for --from-file"),
        Option.Flag("to-current", "reset to the current offset, or to the end if there is none"),
        .. ResetScenario.Options(),
        Option.Value("timeout", "MS", "how long to wait for each answer of the cluster").Default("30000"),
        Option.Output(),
    ];

    /// <summary>Refuses an option without one of the actions to which it belongs. Kafka's parser does this before all other checks.</summary>
    public static void OnlyWith(ParsedArguments arguments, string option, params string[] actions)
    {
        if (arguments.Has(option) && arguments.Count(actions) == 0)
        {
            throw new UsageException(
                ToolException.Uncaught(new($"Option(s) [{option}] are unavailable given other options on the command line", "joptsimple.UnavailableOptionException")))
            {
                Advice = $"--{option} needs --{string.Join(" or --", actions)}.",
            };
        }
    }

    /// <summary>The checks up to those of <c>--describe</c> and <c>--delete</c>.</summary>
    public static void CheckViews(ParsedArguments arguments, bool needsServer = true)
    {
        OnlyWith(arguments, "members", "describe");
        OnlyWith(arguments, "offsets", "describe");
        OnlyWith(arguments, "verbose", "describe");
        OnlyWith(arguments, "state", "describe", "list");
        arguments.Require(needsServer ? ["bootstrap-server"] : []);
        if (arguments.Has("describe"))
        {
            RequireOne(arguments, "describe", "all-groups", "group");
            UsageException.ThrowIf(arguments.Count("members", "offsets", "state") > 1, "Option [describe] takes at most one of these options: [members], [offsets], [state]");
            UsageException.ThrowIf(arguments.All("state").Count > 0, "Option [describe] does not take a value for [state]");
        }

        RequireOne(arguments, "delete", "all-groups", "group");
    }

    /// <summary>Checks <c>--execute</c> and <c>--dry-run</c>.</summary>
    public static void CheckMode(ParsedArguments arguments, bool isRequired)
    {
        int modes = arguments.Count("execute", "dry-run");
        UsageException.ThrowIf(arguments.Has("reset-offsets") && modes > 1, "Option [reset-offsets] only accepts one of [execute] and [dry-run]");
        UsageException.ThrowIf(arguments.Has("reset-offsets") && modes == 0 && isRequired, "Option [reset-offsets] takes the option: [execute] or [dry-run]");
    }

    /// <summary>The last checks: options that exclude each other, and the number of actions.</summary>
    public static void CheckActions(ParsedArguments arguments, GroupKind kind, string[] actions, string actionList)
    {
        if (arguments.Has("reset-offsets"))
        {
            ResetScenario.CheckAtMostOne(arguments);
        }

        arguments.Exclude("group", "all-groups", "list");
        arguments.Exclude(kind.TopicOption, "list", "describe");
        UsageException.ThrowIf(arguments.Count(actions) != 1, $"Command must include exactly one action: {actionList}");
    }

    /// <summary>Demands the topics and the scenario of a reset, in the words of the tools for consumer and streams groups.</summary>
    public static void CheckScope(ParsedArguments arguments, GroupKind kind)
    {
        if (arguments.Has("reset-offsets"))
        {
            UsageException.ThrowIf(
                arguments.Count(kind.AllTopicsOption, kind.TopicOption, "from-file") == 0,
                $"One of the reset scopes should be defined: --{kind.AllTopicsOption}, --{kind.TopicOption}.");
            UsageException.ThrowIf(
                arguments.Count(ResetScenario.Names) == 0,
                $"Option '[reset-offsets]' requires one of the following scenarios: [{Bracketed(ResetScenario.Names)}]");
        }
    }

    /// <summary>Demands one of some options if an action is given.</summary>
    public static void RequireOne(ParsedArguments arguments, string action, params string[] options) =>
        UsageException.ThrowIf(arguments.Has(action) && arguments.Count(options) == 0, $"Option [{action}] takes one of these options: {Bracketed(options)}");

    /// <summary>The values of a filter such as <c>--state stable,empty</c>; empty if it has none.</summary>
    public static string[] Filter(ParsedArguments arguments, string option, string[] valid, string singular, string plural)
    {
        string text = arguments.Text(option) ?? "";
        string[] values = SettingText.ListOf(text);
        UsageException.ThrowIf(values.Except(valid, StringComparer.OrdinalIgnoreCase).Any(), $"Invalid {singular} list '{text}'. Valid {plural} are: {string.Join(", ", valid)}");
        return values;
    }

    public static bool Matches(string[] filter, string value) => filter.Length == 0 || filter.Contains(value, StringComparer.OrdinalIgnoreCase);

    private static string Bracketed(string[] options) => $"[{string.Join("], [", options.Order(StringComparer.Ordinal))}]";
}
