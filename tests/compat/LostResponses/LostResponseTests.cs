namespace Compat.Clients.Tests.LostResponses;

/// <summary>Real clients meet a fault at each of their requests. <see cref="FaultTable"/> has the rows.</summary>
public partial class LostResponseTests(TableRunner runner, ITestOutputHelper output) : IClassFixture<TableRunner>
{
    public static TheoryData<string> Cells => [.. TableRunner.Selected.Select(cell => cell.Name)];

    // Rows that are not enumerated at discovery keep their order, which is the order in which the cells start.
    [Theory]
    [MemberData(nameof(Cells), DisableDiscoveryEnumeration = true)]
    public async Task A_client_keeps_its_guarantee_and_does_not_stall(string name)
    {
        TableCell cell = FaultTable.Cells.Single(each => each.Name == name);

        CellResult result = await runner.ResultOfAsync(cell);

        List<string> unexpected = [];
        foreach (string finding in result.Findings)
        {
            if (KnownClientBugs.All.FirstOrDefault(each => each.Explains(cell, finding)) is { } bug)
            {
                output.WriteLine($"Expected in {name}: {finding}. {bug.Description} See {bug.Reference}.");
            }
            else
            {
                unexpected.Add(finding);
            }
        }

        Assert.True(unexpected.Count == 0, $"COMPAT_FAULT_CELLS={name}\n{string.Join('\n', unexpected)}\n{result.Evidence}");
    }

    [Fact]
    public void Every_known_client_bug_has_a_cell() => Assert.All(KnownClientBugs.All, bug => Assert.Contains(FaultTable.Cells, bug.AppliesTo));
}
