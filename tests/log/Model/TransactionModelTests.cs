namespace Compat.Log.Tests.Model;

/// <summary>Seeds of <see cref="TransactionRun"/>.</summary>
public class TransactionModelTests
{
    [Fact]
    public void Readers_and_producers_are_served_alike_by_whoever_leads()
    {
        TestSeeds.Run(quick: 20, all: 150, seed =>
        {
            TransactionRun run = new(seed);
            try
            {
                run.Run();
            }
            catch (Exception failure)
            {
                Assert.Fail($"{run.Trace}\n{failure}");
            }
        });
    }
}
