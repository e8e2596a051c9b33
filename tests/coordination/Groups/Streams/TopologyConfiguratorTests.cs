using Compat.Coordination.Groups.Streams;
using Compat.Coordination.Tests.Groups.Consumer;
using static Compat.Coordination.Tests.Groups.Streams.TopologyBuilder;

namespace Compat.Coordination.Tests.Groups.Streams;

public sealed class TopologyConfiguratorTests
{
    private readonly TestMetadata _metadata = new();

    [Fact]
    public void Internal_topics_have_as_many_partitions_as_what_is_written_to_them()
    {
        Create("a", 2);
        Create("b", 3);
        ConfiguredTopology topology = Configure(
            _metadata,
            Part("0", sources: ["a", "b"], sinks: ["r1"]),
            Part("1", repartition: [InternalTopic("r1")], sinks: ["r2"], changelogs: ["c1"]),
            Part("2", repartition: [InternalTopic("r2")], changelogs: ["c2"]));

        Assert.Equal(["c1=3", "c2=3", "r1=3", "r2=3"], topology.MissingTopics.Select(topic => $"{topic.Name}={topic.NumPartitions}"));
        Assert.Equal([("0", 3, false), ("1", 3, true), ("2", 3, true)], topology.Subtopologies.Select(part => (part.Id, part.TaskCount, part.IsStateful)));
        Assert.Equal((StreamsStatus.MissingInternalTopics, "Internal topics are missing: c1, c2, r1 and 1 additional topics"), Said(topology));
        Assert.Equal("cleanup.policy", topology.MissingTopics[0].Configs[0].Name);

        foreach (string name in new[] { "r1", "r2", "c1", "c2" })
        {
            Create(name, 3);
        }

        Assert.True(Configure(_metadata, Part("0", sources: ["a", "b"], sinks: ["r1"]), Part("1", repartition: [InternalTopic("r1")], changelogs: ["c1"])).IsReady);
    }

    [Fact]
    public void Topics_that_are_joined_get_the_partitions_of_the_one_that_exists()
    {
        Create("a", 2);
        Create("b", 5);
        ConfiguredTopology topology = Configure(
            _metadata,
            Part("0", sources: ["b"], sinks: ["r"]),
            Part("1", sources: ["a"], repartition: [InternalTopic("r")], together: ([0], [0])));
        Assert.Equal(2, topology.MissingTopics.Single().NumPartitions);
    }

    [Fact]
    public void Topics_that_do_not_fit_are_a_problem_that_members_are_told()
    {
        Assert.Equal((StreamsStatus.MissingSourceTopics, "Source topics a, b are missing."), Said(Configure(_metadata, Part("0", sources: ["b", "a"]))));
        Create("a", 2);
        Create("b", 3);
        Assert.Equal(
            (StreamsStatus.IncorrectlyPartitionedTopics, "Following topics do not have the same number of partitions: [{a=2, b=3}]"),
            Said(Configure(_metadata, Part("0", sources: ["a", "b"], together: ([0, 1], [])))));
        Assert.Equal(
            (StreamsStatus.IncorrectlyPartitionedTopics, "Number of partitions [7] of repartition topic [r] doesn't match number of partitions [2] of the source topic."),
            Said(Configure(_metadata, Part("0", sources: ["b"], sinks: ["r"]), Part("1", sources: ["a"], repartition: [InternalTopic("r", 7)], together: ([0], [0])))));
        Create("c", 9);
        Assert.Equal(
            (StreamsStatus.IncorrectlyPartitionedTopics, "Existing topic c has different number of partitions: expected 2, found 9"),
            Said(Configure(_metadata, Part("0", sources: ["a"], changelogs: ["c"]))));
    }

    [Fact]
    public void A_topology_that_no_topics_could_fit_to_is_refused()
    {
        Create("a", 2);
        Assert.Throws<InvalidTopologyException>(() => Configure(_metadata, Part("0", sources: ["a"], repartition: [InternalTopic("r")])));
        Assert.Throws<InvalidTopologyException>(() => Configure(
            _metadata, Part("0", repartition: [InternalTopic("r1")], sinks: ["r2"]), Part("1", repartition: [InternalTopic("r2")], sinks: ["r1"])));
        Assert.Throws<InvalidTopologyException>(() => Configure(_metadata, Part("0", changelogs: ["c"])));
        Assert.Throws<InvalidTopologyException>(() => Configure(_metadata, Part("0", sources: ["a"], together: ([4], []))));
    }

    [Fact]
    public void Parts_may_read_what_they_write_to()
    {
        Create("a", 2);
        ConfiguredTopology topology = Configure(
            _metadata, Part("0", sources: ["a"], repartition: [InternalTopic("r1")], sinks: ["r2"]), Part("1", repartition: [InternalTopic("r2")], sinks: ["r1"]));
        Assert.Equal([2, 2], topology.MissingTopics.Select(topic => topic.NumPartitions));
    }

    [Fact]
    public void A_loop_without_a_source_is_named_as_the_cause()
    {
        InvalidTopologyException refusal = Assert.Throws<InvalidTopologyException>(
            () => Configure(_metadata, Part("0", repartition: [InternalTopic("r")], sinks: ["r"])));
        Assert.Contains("loops", refusal.Message, StringComparison.Ordinal);
    }

    private static (StreamsStatus, string) Said(ConfiguredTopology topology) => (topology.Problem!.Status, topology.Problem.Detail);

    private void Create(string name, int partitions) => _metadata.Set(name, ConsumerScenario.IdOf(name), partitions);
}
