using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Coordination.Tests.Groups.Streams;

/// <summary>One member starts, and a second one joins and leaves. Each heartbeat in turn meets a fault.</summary>
public sealed class LostStreamsHeartbeatTests
{
    private const int AllTasks = 4;
    private const int MaxRounds = 20;

    [Fact]
    public void A_lost_response_delays_the_group_by_one_heartbeat_at_most() => AssertEveryHeartbeat(heartbeat => new Scenario { LostResponse = heartbeat });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_heartbeat_that_arrives_after_its_retry_delays_the_group_by_one_heartbeat_at_most(int overtakenBy) =>
        AssertEveryHeartbeat(heartbeat => new Scenario { LateRequest = heartbeat, OvertakenBy = overtakenBy });

    private static void AssertEveryHeartbeat(Func<int, Scenario> withFaultAt)
    {
        Scenario undisturbed = new();
        int rounds = undisturbed.Run();

        Assert.All(Enumerable.Range(0, undisturbed.Heartbeats), heartbeat => Assert.InRange(withFaultAt(heartbeat).Run(), 0, rounds + 1));
    }

    /// <summary>In a round, each member sends one heartbeat.</summary>
    private sealed class Scenario
    {
        private readonly ShardDriver _shard = StreamsGroupTests.Shard();
        private (Member Sender, StreamsGroupHeartbeatRequest Request)? _late;
        private int _overtaken;

        /// <summary>The number of the heartbeat whose response is lost. Its retry waits for the next round.</summary>
        public int? LostResponse { get; init; }

        /// <summary>The number of the heartbeat that is held back. Its retry follows at once.</summary>
        public int? LateRequest { get; init; }

        /// <summary>How many heartbeats of the same member arrive before the late one.</summary>
        public int OvertakenBy { get; init; }

        public int Heartbeats { get; private set; }

        /// <summary>Returns the rounds that all three rebalances have taken.</summary>
        public int Run()
        {
            Member first = new(new StreamsClient(_shard, "first"));
            Member second = new(new StreamsClient(_shard, "second"));
            int rounds = Balance(first) + Balance(first, second);

            // A late heartbeat must not outlive its member, or it would join again.
            while (_late?.Sender == second)
            {
                Send(second);
            }

            Assert.Equal(ErrorCode.None, second.Client.Leave());
            return rounds + Balance(first);
        }

        private int Balance(params Member[] members)
        {
            int rounds = 0;
            while (!members.All(member => member.Tasks.Length == AllTasks / members.Length))
            {
                Assert.InRange(++rounds, 0, MaxRounds);
                Round(members);
            }

            // The members confirm their tasks, and then have nothing to report.
            Round(members);
            Round(members);
            return rounds;
        }

        private void Round(Member[] members)
        {
            foreach (Member member in members)
            {
                Send(member);
                Assert.Distinct(members.SelectMany(each => each.Tasks));
            }
        }

        private void Send(Member member)
        {
            int number = Heartbeats++;
            if (number == LateRequest)
            {
                _late = (member, member.NextRequest());
                member.NoteFailure();
            }

            StreamsGroupHeartbeatResponse response = member.Client.Ask(member.NextRequest()).Response;
            if (number == LostResponse)
            {
                member.NoteFailure();
                return;
            }

            member.Receive(response);
            if (_late is { } late && late.Sender == member && ++_overtaken == OvertakenBy)
            {
                member.Client.Ask(late.Request);
                _late = null;
            }
        }
    }

    /// <summary>Like Kafka Streams, it reports its tasks only after a change or a failure.</summary>
    private sealed class Member(StreamsClient client)
    {
        private const int RebalanceTimeoutMs = 300_000;

        private int _epoch;
        private bool _mustReport;

        public StreamsClient Client => client;

        public (string Subtopology, int Partition)[] Tasks { get; private set; } = [];

        public StreamsGroupHeartbeatRequest NextRequest()
        {
            bool isJoin = _epoch == 0;
            StreamsGroupHeartbeatRequest request = isJoin
                ? new() { RebalanceTimeoutMs = RebalanceTimeoutMs, Topology = client.Topology, ProcessId = client.ProcessId, ClientTags = [] }
                : new() { MemberEpoch = _epoch };
            if (isJoin || _mustReport)
            {
                request.ActiveTasks = [.. Tasks.GroupBy(task => task.Subtopology, task => task.Partition)
                    .Select(tasks => new StreamsGroupHeartbeatRequest.TaskIds { SubtopologyId = tasks.Key, Partitions = [.. tasks] })];
                request.StandbyTasks = [];
                request.WarmupTasks = [];
            }

            _mustReport = false;
            return request;
        }

        public void NoteFailure() => _mustReport = true;

        public void Receive(StreamsGroupHeartbeatResponse response)
        {
            if (response.ErrorCode == ErrorCode.CoordinatorLoadInProgress)
            {
                NoteFailure();
                return;
            }

            Assert.Equal(ErrorCode.None, response.ErrorCode);
            _epoch = response.MemberEpoch;
            if (response.ActiveTasks is null)
            {
                return;
            }

            (string, int)[] assigned = [.. response.ActiveTasks.SelectMany(tasks => tasks.Partitions.Select(partition => (tasks.SubtopologyId, partition)))];
            _mustReport = !assigned.SequenceEqual(Tasks);
            Tasks = assigned;
        }
    }
}
