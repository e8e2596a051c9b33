namespace Compat.LoadTesting.Tests;

public sealed class InputTableTests
{
    [Fact]
    public void An_output_after_the_timeout_is_late_until_its_input_is_forgotten()
    {
        var table = new InputTable(maxFinished: 1);
        foreach (string id in (string[])["old", "new"])
        {
            _ = table.Begin(id);
            table.Finish(id, isSent: true, isInTime: false);
        }

        table.AddOutput(["old"]);
        table.AddOutput(["new"]);
        table.AddOutput(["new"]);

        Assert.Equal("outputs: 0 received, 2 missing, 1 late, 1 repeated, 1 unmatched; inputs not sent: 0", $"{table.CopyCounts()}");
    }

    [Fact]
    public void A_run_without_inputs_or_with_a_reused_id_is_no_success()
    {
        var table = new InputTable(maxFinished: 1);
        Assert.False(table.CopyCounts().AllReceived);
        _ = table.Begin("a");
        table.Finish("a", isSent: true, isInTime: true);

        Assert.Throws<InvalidOperationException>(() => { _ = table.Begin("a"); });
        Assert.False(table.CopyCounts().AllReceived);
    }
}
