using Compat.Brokers.Hosting;
using Compat.Checking;
using Compat.Checking.Setup;
using Compat.Platform.Processes;
using Compat.Platform.Shells;
using Compat.Schemas.Serdes;
using Compat.Tools.Framework;
using Compat.Web;

namespace Compat.Server.TestClusters;

/// <summary>compat check: reads its options, shows its progress and writes its reports.</summary>
internal sealed class CheckCommand(ToolRun run)
{
    // A line that wraps cannot be overwritten.
    private const int MaxStatusLength = 79;
    private const int MaxStubConnections = 1000;

    private readonly Dictionary<string, Func<CheckResult, string>> _formats = new()
    {
        ["json"] = result => result.ToJson(),
        ["junit"] = result => result.ToJUnit(),
        ["html"] = result => result.ToHtml(),
    };

    private string _status = "";

    private ParsedArguments Arguments => run.Arguments;

    public async Task<int> RunAsync()
    {
        CheckOptions options = ParseOptions();
        if (Arguments.Has("secure"))
        {
            options = await new SecureCluster(new ClusterArguments(Arguments)).ProtectCheckAsync(options);
        }

        List<string> wanted = [.. _formats.Keys.Where(Arguments.Has)];
        List<string> files = [.. wanted.Append("input").Select(option => run.Files.FullPath(Arguments.Text(option)!))];
        UsageException.ThrowIf(files.Distinct().Count() < files.Count, "--input, --json, --junit and --html must name different files");

        // A wrong path fails now, and a killed check leaves no report of an earlier one.
        wanted.ForEach(format => run.Files.WriteText(Arguments.Text(format)!, ""));
        await using var check = new Check(options, Print, ShowStatus, run.Interrupted);
        CheckResult result;
        try
        {
            result = await check.RunAsync();
        }
        finally
        {
            ShowStatus("");
        }

        var reports = wanted.ToDictionary(format => Arguments.Text(format)!, format => _formats[format](result));
        if (result.HasArtifacts && !Arguments.Has("html"))
        {
            reports[Path.Combine(options.Artifacts, "report.html")] = result.ToHtml();
        }

        // The files come first, because Ctrl+C may also have ended the reader of a pipe.
        try
        {
            foreach ((string path, string report) in reports)
            {
                run.Files.WriteText(path, report);
            }
        }
        finally
        {
            result.ToLines().ForEach(Print);
        }

        foreach (string path in reports.Keys)
        {
            Print($"Report: {path}");
        }

        return result.ExitCode;
    }

    private CheckOptions ParseOptions()
    {
        UsageException.ThrowIf(
            Arguments.Words is [] or ["", ..] || !Arguments.Has("input"),
            "needs sample records and a command, as in: compat check --input orders.jsonl -- dotnet run");
        foreach (string option in Arguments.Sequence)
        {
            UsageException.ThrowIf(Arguments.All(option).Contains(""), $"--{option} needs a value");
        }

        UsageException.ThrowIf(Arguments.Has("post") && Arguments.Has("send"), "takes either --post or --send");
        UsageException.ThrowIf(
            (Arguments.Has("post") || Arguments.Has("send")) && (Arguments.Has("ordered") || Arguments.Has("value-format")),
            "--ordered and --value-format need an input topic, so they do not work with --post or --send");
        UsageException.ThrowIf(
            (Arguments.Has("post") || Arguments.Has("send")) && Arguments.Has("value-message"),
            "--value-message needs an input topic, so it does not work with --post or --send");
        UsageException.ThrowIf(
            Arguments.All("ignore-topic").Intersect(Arguments.All("output")).Any(), "--output and --ignore-topic must name different topics");
        var variables = new CommandVariables(Arguments.All("env"));
        string artifacts = Arguments.Text("artifacts") ?? Path.Combine(Path.GetTempPath(), $"check-report-{Path.GetRandomFileName()}");
        return new CheckOptions
        {
            Command = Arguments.Words,
            Input = Arguments.Text("input")!,
            Variables = variables.For,
            Artifacts = run.Files.FullPath(artifacts),
            OwnsArtifacts = !Arguments.Has("artifacts"),
            Repeat = RepeatCommand,
            PrivateValues = ListPrivateValues(),
            Cluster = ProgramCluster.OptionsOf(new ClusterArguments(Arguments)),
            Post = ParseUrl(),
            Method = ParseMethod(),
            Count = Arguments.Int("count", CheckOptions.MinCount, CheckOptions.MaxCount) ?? CheckOptions.MaxCount,
            Send = Arguments.Text("send"),
            ValueFormat = ParseFormat(),
            ValueMessage = Arguments.Text("value-message"),
            Http = OpenStub(),
            State = Arguments.Text("state"),
            Outputs = Arguments.All("output"),
            IgnoredTopics = Arguments.All("ignore-topic"),
            OtherTopics = Arguments.All("create-topic"),
            DeadLetters = Arguments.All("dead-letters"),
            Results = Arguments.Text("results"),
            Outage = Arguments.Text("outage"),
            Reset = Arguments.Text("reset"),
            Prepare = Arguments.Text("prepare"),
            Scenarios = Arguments.All("scenario"),
            Settle = ParseTime("settle"),
            StartTimeout = ParseTime("start-timeout"),
            IsExactlyOnce = Arguments.Has("exactly-once"),
            IsOrdered = Arguments.Has("ordered"),
            NeedsSameAnswers = Arguments.Has("same-answers"),
            FailsFast = Arguments.Has("fail-fast"),
            IsStrict = Arguments.Has("strict"),
            Allowed = AllowOption.Read(Arguments),
        };
    }

    private Uri? ParseUrl()
    {
        if (Arguments.Text("post") is not { } text)
        {
            return null;
        }

        return Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https"
            ? url
            : throw UsageException.BadValue("post", "a URL such as http://localhost:8080/orders", text);
    }

    private HttpMethod ParseMethod()
    {
        if (Arguments.Text("method") is not { } text)
        {
            return HttpMethod.Post;
        }

        UsageException.ThrowIf(!Arguments.Has("post"), "--method needs a URL in --post");
        return text.ToUpperInvariant() is "POST" or "PUT" or "PATCH" or "DELETE"
            ? HttpMethod.Parse(text)
            : throw UsageException.BadValue("method", "POST, PUT, PATCH or DELETE", text);
    }

    private PayloadFormat ParseFormat()
    {
        string name = Arguments.Text("value-format") ?? PayloadFormat.Auto.Name();
        return PayloadFormats.Parse(name) ?? throw new UsageException(PayloadFormats.Unknown("--value-format", name));
    }

    private HttpStub? OpenStub()
    {
        if (!Arguments.All("env").Concat(Arguments.Words).Any(HttpStub.IsNamedIn))
        {
            return null;
        }

        return new HttpStub(decide => SitePort.OpenOnLoopback(() => StubSite.Create(decide), MaxStubConnections, HostMachine.Time));
    }

    private TimeSpan? ParseTime(string option) =>
        TimeOptions.SecondsOf(Arguments, option, longest: TimeSpan.FromDays(1)) is { } seconds ? TimeSpan.FromSeconds(seconds) : null;

    private List<string> ListPrivateValues()
    {
        string[] withCommandOrUrl = ["post", "send", "results", "state", "outage", "reset", "prepare"];
        return
        [
            .. Arguments.All("env").Concat(Arguments.All("override")).Select(assignment => SingleQuotes.Remove(assignment).Split('=', 2)[^1]),
            .. Arguments.All("user").Select(user => user.Split(':', 2)[^1]),
            .. withCommandOrUrl.SelectMany(option => Arguments.All(option)),
        ];
    }

    private string RepeatCommand(string scenario)
    {
        List<string> words = ["compat", "check", "--scenario", scenario];
        foreach (string option in Arguments.Sequence.Except([.. _formats.Keys, "scenario", "artifacts"]))
        {
            // Only the terminal shows this line.
            IEnumerable<string> values = Arguments.All(option).Select(value => option == "user" ? $"{value.Split(':')[0]}:PASSWORD" : value);
            words.AddRange(values.SelectMany(value => (string[])[$"--{option}", value]).DefaultIfEmpty($"--{option}"));
        }

        return string.Join(' ', words.Append("--").Concat(Arguments.Words).Select(HostShell.Quote));
    }

    private void Print(string line)
    {
        ShowStatus("");
        run.Out.WriteLine(OutputWriter.Escape(line));
        run.Out.Flush();
    }

    private void ShowStatus(string text)
    {
        string status = OutputWriter.Escape(text[..Math.Min(text.Length, MaxStatusLength)]);
        if (run.Error.IsTerminal && status != _status)
        {
            run.Error.WriteRaw(System.Text.Encoding.UTF8.GetBytes($"\r{new string(' ', _status.Length)}\r{status}"));
            run.Error.Flush();
            _status = status;
        }
    }
}
