namespace Compat.Coordination.Tests.Groups.Consumer.Model;

/// <summary>
/// One owner a partition, no offset that goes back, nobody stuck, and a log that says what was in memory, whatever happens.
/// </summary>
public class ConsumerModelTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Whatever_happens_to_its_members_and_coordinator_each_partition_has_one_owner_and_gets_one(bool mixesProtocols) =>
        TestSeeds.Run(quick: 3, all: 20, seed => Run(seed, mixesProtocols), first: 1);

    [Fact]
    public void A_member_whose_assignment_is_lost_in_half_a_downgrade_cannot_commit() => Run(seed: 729164389, mixesProtocols: true);

    private static void Run(int seed, bool mixesProtocols)
    {
        var model = new ConsumerModel(seed, mixesProtocols);
        try
        {
            for (int round = 0; round < 4; round++)
            {
                model.Run(300);
                model.Settle();
            }
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"Seed {seed}, {(mixesProtocols ? "both protocols" : "one protocol")}: {failure.Message}\n{model.History}", failure);
        }
    }
}
