using System.Text;
using System.Text.RegularExpressions;
using Compat.Platform.Network;
using Compat.Tools.Framework;

namespace Compat.Tools.Tests;

/// <summary>What a tool printed, and its exit code.</summary>
public sealed record ToolResult(int ExitCode, string Out, string Error = "")
{
    public string FirstErrorLine => Error.Split('\n')[0];

    /// <summary>Asserts exit code 0 and an empty stderr, and returns stdout.</summary>
    public string Succeeded()
    {
        Assert.True(this is { ExitCode: 0, Error: "" }, ToString());
        return Out;
    }
}

/// <summary>One call of a tool in this process, with its own streams, variables and working directory. No host name resolves except localhost.</summary>
public sealed class ToolCall : IDisposable
{
    private static readonly Regex PullProgress = new(@"^compat pull: \d+ s, .* read, \d+ records kept, .*\n", RegexOptions.Multiline);

    private readonly Capture _out = new();
    private readonly Capture _error = new();
    private readonly CancellationTokenSource _interruption = new();
    private readonly TemporaryDirectory _directory = new();
    private readonly SocketChannelDialer _dialer = new(new SocketOptions(-1, -1, 0));

    /// <summary>Standard input, unless <see cref="InputStream"/> is set.</summary>
    public string Input { get; init; } = "";

    public Stream? InputStream { get; init; }

    public bool IsTerminal { get; init; }

    public TimeProvider Time { get; init; } = SteadyClock.Shared;

    public IReadOnlyList<string> Program { get; init; } = ["compat"];

    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>Files to write into the working directory, by name.</summary>
    public Dictionary<string, string> Files { get; } = [];

    public string Directory => _directory.Path;

    /// <summary>Standard output so far.</summary>
    public string Out => Encoding.UTF8.GetString(_out.Bytes);

    public byte[] OutBytes => _out.Bytes;

    public string Error => Encoding.UTF8.GetString(_error.Bytes);

    public static async Task<ToolResult> RunAsync(string tool, params string[] arguments)
    {
        using var call = new ToolCall();
        return await call.StartAsync(tool, arguments);
    }

    /// <summary>Runs a tool of the list, such as "topics".</summary>
    public Task<ToolResult> StartAsync(string tool, params string[] arguments) => StartAsync(context => ToolList.Find(tool)!.RunAsync(arguments, context));

    public async Task<ToolResult> StartAsync(Func<ToolContext, Task<int>> run)
    {
        var files = new ToolFiles(Directory);
        foreach ((string name, string text) in Files)
        {
            System.IO.Directory.CreateDirectory(Path.GetDirectoryName(files.FullPath(name))!);
            File.WriteAllText(files.FullPath(name), text);
        }

        int exitCode = await run(new ToolContext
        {
            Input = InputStream ?? new MemoryStream(Encoding.UTF8.GetBytes(Input)),
            Output = _out,
            Error = _error,
            InputIsTerminal = IsTerminal,
            OutputIsTerminal = IsTerminal,
            ErrorIsTerminal = IsTerminal,
            Time = Time,
            CreateRandom = () => new Random(),
            Files = files,
            Variable = Variables.GetValueOrDefault,
            Dialer = _dialer,
            ResolvesAsync = _ => Task.FromResult(false),
            Version = "1.0.0",
            Program = Program,
            Interrupted = _interruption.Token,
        }).WaitAsync(Eventually.Patience);

        // Any pull prints progress if the machine stalls for two seconds. A test of those lines reads them from Error.
        return new ToolResult(exitCode, Out, PullProgress.Replace(Error, ""));
    }

    /// <summary>Presses Ctrl+C.</summary>
    public void Interrupt() => _interruption.Cancel();

    /// <summary>Makes further writes to stdout fail, as after <c>| head</c>.</summary>
    public void BreakPipe() => _out.Failure = "Broken pipe";

    /// <summary>Makes further writes to stdout fail, as on a full disk.</summary>
    public void FillDisk() => _out.Failure = "No space left on device";

    public void Dispose()
    {
        _interruption.Cancel();
        _dialer.Dispose();
        _directory.Dispose();
    }

    private sealed class Capture : MemoryStream
    {
        private readonly Lock _gate = new();

        public string? Failure { get; set; }

        public byte[] Bytes
        {
            get
            {
                lock (_gate)
                {
                    return ToArray();
                }
            }
        }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            lock (_gate)
            {
                if (Failure is not null)
                {
                    throw new IOException(Failure);
                }

                base.Write(buffer);
            }
        }
    }
}
