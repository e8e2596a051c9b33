using System.Text.RegularExpressions;

namespace Compat.Architecture.Tests;

/// <summary>A discarded task loses its exception, so a broker's code starts such work with BackgroundWork.</summary>
public partial class BackgroundWorkTests
{
    private static readonly string[] BrokerFolders = ["Log", "Replication", "Coordination", "Brokers", "Security", "Client/Peers", "Images", "Seeding", "Web"];

    // These are on the request path, where a closure would cost every request. Each passes its exception to the request or connection.
    private static readonly (string File, string Call)[] Exempt =
    [
        ("ApiHandler.cs", "CompleteLaterAsync("),
        ("Connection.Responses.cs", "DrainFromOutsideAsync("),
        ("PeerLink.cs", "SendAsync("),
        ("RequestBatcher.cs", "RunAsync("),
    ];

    [Fact]
    public void A_broker_discards_no_task() => Rule.Holds(
        from folder in BrokerFolders
        from path in Repository.FilesUnder($"src/{folder}", ".cs")
        from line in Repository.LinesOf(path)
        where DiscardedTask().IsMatch(line.Text) && !IsExempt(path, line.Text)
        select $"{path}:{line.Line}",
        "Await the task, or start it with time.StartWork(name, onFailure, work).");

    [Theory]
    [InlineData("_ = partition.LoadAsync();", true)]
    [InlineData("_ = Task.Run(Work);", true)]
    [InlineData("    Task.Run(Work);", true)]
    [InlineData("time.CreateTimer(_ => RunAsync(), null, due, period);", true)]
    [InlineData("private async void Run()", true)]
    [InlineData("_ = await LoadAsync();", false)]
    [InlineData("_ = _closed.CancelAsync();", false)]
    public void The_rule_recognizes_a_discarded_task(string line, bool isDiscarded) => Assert.Equal(isDiscarded, DiscardedTask().IsMatch(line));

    private static bool IsExempt(string path, string text) =>
        Exempt.Any(each => Path.GetFileName(path) == each.File && text.Contains($"_ = {each.Call}", StringComparison.Ordinal));

    [GeneratedRegex(@"\b_ = (?!await ).*((?<!Cancel)Async[(<]|\bTask\.|\.AsTask\(|\.ContinueWith\()|^\s*Task\.Run\(\w+\);|(CreateTimer|WorkItem)\(\w+ => (Task\.Run|[\w.]+Async)\(|\basync void\b")]
    private static partial Regex DiscardedTask();
}
