using System.Text.RegularExpressions;
using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Hosting;
using Compat.Wire;

namespace Compat.Brokers.Tests.Coverage;

/// <summary>docs/reference/COMPATIBILITY.md lists the requests that are served, and no others.</summary>
public partial class CompatibilityPageTests
{
    [Fact]
    public async Task The_list_of_requests_is_that_of_the_handlers()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        string text = await File.ReadAllTextAsync(Path.Combine(Paths.Repository, "docs", "reference", "COMPATIBILITY.md"), TestContext.Current.CancellationToken);
        string[] named = [.. ApiRows().Matches(text).SelectMany(row => row.Groups[1].Value.Split(", ", StringSplitOptions.TrimEntries)).Order(StringComparer.Ordinal)];
        Assert.Equal(broker.Handlers.All.Select(handler => handler.Key.ToString()).Order(StringComparer.Ordinal), named);
    }

    [Fact]
    public async Task Every_request_that_is_served_is_served_in_all_versions()
    {
        await using MemoryBroker broker = await MemoryBroker.StartAsync();
        foreach (ApiHandler handler in broker.Handlers.All)
        {
            ApiInfo api = ApiCatalog.Get(handler.Key);
            Assert.Equal((handler.Key, api.MinVersion, api.LatestStableVersion), (handler.Key, handler.MinVersion, handler.MaxVersion));
        }
    }

    [GeneratedRegex(@"^\| (?:discovery|records|transactions|groups|share groups|administration|streams groups|security|quotas) \| (.*) \|$", RegexOptions.Multiline)]
    private static partial Regex ApiRows();
}
