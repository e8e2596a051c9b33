using Compat.Client.Peers;
using Compat.Log;
using Compat.Log.Configuration;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Replication.Controller;
using Compat.Replication.Metadata;
using Compat.Replication.Partitions;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Partitions;

public sealed class DirectoryAssignmentsTests : IControllerChannel, IDisposable
{
    private readonly FakeTimeProvider _time = new(DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_000));
    private readonly FaultyStorage _storage;
    private readonly LogManager _logs;
    private readonly PartitionRegistry _registry;
    private readonly DirectoryAssignments _assignments;
    private readonly List<AssignReplicasToDirsRequest> _told = [];
    private readonly Queue<ErrorCode> _answers = [];
    private readonly TopicPartition _partition = new("t", 0);
    private ErrorCode _answer = ErrorCode.None;
    private Action? _beforeNextAnswer;
    private MetadataImage _image = MetadataImage.Empty;

    public DirectoryAssignmentsTests()
    {
        _storage = new FaultyStorage(new MemoryStorage(_time));
        var context = new LogContext(_storage, _time, new Random(5), NullLogger.Instance);
        _logs = LogManager.Open(context, new LogManagerOptions { LogDirs = ["/one", "/two"], ClusterId = "cluster", NodeId = 1 });
        _registry = new PartitionRegistry(
            new PartitionRegistryOptions(1, Id(1001), ReplicaLagTimeMaxMs: 30_000, FetchWaitMaxMs: 500),
            _logs, (_, _) => LogConfig.Default, new RecordingIsrChanges(), _time, NullLogger<PartitionRegistry>.Instance);
        _assignments = new DirectoryAssignments(1, () => 10, _logs, this, _time);
        _registry.AddListener(_assignments);
    }

    [Fact]
    public async Task The_controller_is_told_once_the_broker_is_registered()
    {
        Apply([Broker(1), Broker(2), .. TopicOf("t", Id(1), 2, 1), .. TopicOf("theirs", Id(2), 1, 2)]);
        Assert.Equal((2, 0), (_assignments.UnreportedCount, Told().Count));

        _assignments.Start();

        await Eventually.True(() => _assignments.UnreportedCount == 0, "the controller is told");
        AssignReplicasToDirsRequest request = Assert.Single(Told());
        Assert.Equal((1, 10), (request.BrokerId, request.BrokerEpoch));
        Assert.Equal(_logs.Directories.Select(directory => directory.DirectoryId).Order(), request.Directories.Select(directory => directory.Id).Order());
        Assert.All(request.Directories, directory => Assert.Equal(Id(1), Assert.Single(directory.Topics).TopicId));
        foreach (AssignReplicasToDirsRequest.DirectoryData directory in request.Directories)
        {
            int partition = Assert.Single(directory.Topics[0].Partitions).PartitionIndex;
            Assert.Equal(directory.Id, _logs.DirectoryOf(new TopicPartition("t", partition))!.DirectoryId);
        }
    }

    [Fact]
    public async Task What_the_controller_did_not_take_is_told_again_after_a_pause()
    {
        _answers.Enqueue(ErrorCode.NotController);
        _assignments.Start();
        Apply([Broker(1), .. TopicOf("t", Id(1), 1, 1)]);
        await Eventually.True(() => Told().Count == 1, "a first attempt");

        await ThenAsync(() => _assignments.UnreportedCount == 0, "a second attempt");
        Assert.Equal(2, Told().Count);
    }

    [Fact]
    public async Task What_the_metadata_says_already_is_not_told()
    {
        _assignments.Start();
        Apply([Broker(1), .. TopicOf("t", Id(1), 1, 1)]);
        await Eventually.True(() => _assignments.UnreportedCount == 0, "the controller is told");
        Uuid directory = _logs.DirectoryOf(new TopicPartition("t", 0))!.DirectoryId;

        Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Directories = [directory] }, 2));

        Assert.Equal((0, 1), (_assignments.UnreportedCount, Told().Count));
    }

    [Fact]
    public async Task The_controller_is_told_of_a_directory_that_has_failed_before_it_could_be()
    {
        Apply([Broker(1), .. TopicOf("t", Id(1), 1, 1)]);
        Uuid directory = _logs.DirectoryOf(new TopicPartition("t", 0))!.DirectoryId;
        _storage.Fault = (operation, _) => operation == StorageOperation.Write ? new IOException("EIO") : null;
        Assert.True(_logs.TryGet(new TopicPartition("t", 0), out PartitionLog? log));
        Assert.Equal(ErrorCode.KafkaStorageError, log.AppendAsLeader(PartitionFixture.Batch("lost"), 0).ErrorCode);
        Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Isr = [1] }, 2));

        _assignments.Start();

        await Eventually.True(() => _assignments.UnreportedCount == 0, "the controller is told");
        Assert.Equal(directory, Assert.Single(Assert.Single(Told()).Directories).Id);
    }

    [Fact]
    public async Task The_controller_is_told_of_a_log_that_is_opened_when_there_is_room()
    {
        _assignments.Start();
        _storage.Fault = (operation, _) => operation == StorageOperation.Write ? new StorageFullException("full") : null;
        Apply([Broker(1), .. TopicOf("t", Id(1), 1, 1)]);
        Assert.Null(_logs.DirectoryOf(new TopicPartition("t", 0)));

        _storage.Fault = (_, _) => null;
        _time.Advance(TimeSpan.FromSeconds(1));

        await Eventually.True(() => Told().Count == 1 && _assignments.UnreportedCount == 0, "the controller is told");
        Assert.Equal(_logs.DirectoryOf(new TopicPartition("t", 0))!.DirectoryId, Assert.Single(Told()[0].Directories).Id);
    }

    [Fact]
    public async Task A_late_answer_does_not_cancel_the_second_report_of_a_lost_replica()
    {
        Apply([Broker(1), .. TopicOf("t", Id(1), 1, 1)]);
        var id = new ReplicaId(Id(1), 0);
        Assert.True(_registry.TryGet(_partition, out Partition? replica));
        PartitionRegistration state = replica.Registration;
        _assignments.SetLost(_partition, id, isLost: true, state);
        _beforeNextAnswer = () =>
        {
            // The controller has elected the replica, and a follower has caught up with it.
            _assignments.SetLost(_partition, id, isLost: false, state);
            _assignments.SetLost(_partition, id, isLost: true, state);
        };

        _assignments.Start();

        await Eventually.True(() => Told().Count > 0 && _assignments.UnreportedCount == 0, "the controller is told");
        Assert.Equal([DirectoryIds.Lost, DirectoryIds.Lost], Told().Select(request => Assert.Single(request.Directories).Id));
    }

    [Fact]
    public async Task A_replica_moves_once_the_controller_knows_where_to()
    {
        (LogDirectory source, LogDirectory target) = MakeMovableLog();

        // As long as nobody can be told, the log stays.
        _logs.Mover.Move(_partition, target.FullPath);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Same(source, _logs.DirectoryOf(_partition));

        _answers.Enqueue(ErrorCode.NotController);
        _assignments.Start();
        await ThenAsync(() => _logs.DirectoryOf(_partition) == target, "the replica has moved");
        Assert.Equal(2, Told().Count);
        Assert.All(Told(), request => Assert.Equal(target.DirectoryId, Assert.Single(request.Directories).Id));
    }

    [Fact]
    public async Task A_replica_moves_although_the_metadata_names_its_former_place_meanwhile()
    {
        (LogDirectory source, LogDirectory target) = MakeMovableLog();
        _logs.Mover.Move(_partition, target.FullPath);
        await ThenAsync(() => _logs.Mover.AssignedDirectoryOf(_partition) == target, "the copy lacks little");

        // The answer to what was told before the move.
        Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Directories = [source.DirectoryId] }, 2));
        _assignments.Start();

        await ThenAsync(() => _logs.DirectoryOf(_partition) == target, "the replica has moved");
        Assert.Equal(target.DirectoryId, Assert.Single(Assert.Single(Told()).Directories).Id);
    }

    [Fact]
    public async Task A_replica_moves_although_the_metadata_version_has_no_directories_yet()
    {
        _answer = ErrorCode.UnsupportedVersion;
        _assignments.Start();
        LogDirectory target = MakeMovableLog().Target;

        _logs.Mover.Move(_partition, target.FullPath);

        await ThenAsync(() => _logs.DirectoryOf(_partition) == target, "the replica has moved");
        Assert.Equal(1, _assignments.UnreportedCount);
    }

    [Fact]
    public async Task The_metadata_names_the_place_of_a_log_until_its_copy_lacks_little()
    {
        _assignments.Start();
        Apply([Broker(1), .. TopicOf("t", Id(1), 1, 1)]);
        await Eventually.True(() => _assignments.UnreportedCount == 0, "the controller is told");
        var partition = new TopicPartition("t", 0);
        LogDirectory source = _logs.DirectoryOf(partition)!;
        LogDirectory target = _logs.Directories.Single(directory => directory != source);
        _logs.Mover.Move(partition, target.FullPath);

        // As after a process that was killed when the copy was about to take the log's place.
        Apply(Of(new PartitionChangeRecord { TopicId = Id(1), PartitionId = 0, Directories = [target.DirectoryId] }, 2));

        await Eventually.True(() => Told().Count == 2, "the controller is told where the replica is");
        Assert.Equal(source.DirectoryId, Assert.Single(Told()[1].Directories).Id);
    }

    public void Dispose()
    {
        _assignments.Dispose();
        _logs.Dispose();
    }

    /// <summary>A replica that can move, where it is and where it can go.</summary>
    private (LogDirectory Source, LogDirectory Target) MakeMovableLog()
    {
        _logs.Mover.OnAssignment = (log, directory) => _assignments.Assign(log.TopicPartition, log.TopicId, directory.DirectoryId);
        Apply([Broker(1), .. TopicOf(_partition.Topic, Id(1), 1, 1)]);
        _logs.Start();
        LogDirectory source = _logs.DirectoryOf(_partition)!;
        return (source, _logs.Directories.Single(directory => directory != source));
    }

    /// <summary>Lets time pass until a condition is true.</summary>
    private Task ThenAsync(Func<bool> condition, string what) => Eventually.True(
        () =>
        {
            _time.Advance(TimeSpan.FromMilliseconds(100));
            return condition();
        },
        what);

    private List<AssignReplicasToDirsRequest> Told()
    {
        lock (_told)
        {
            return [.. _told];
        }
    }

    ValueTask<PeerResult<TResponse>> IControllerChannel.SendAsync<TResponse>(PeerRequest<TResponse> request, CancellationToken cancellation)
    {
        Interlocked.Exchange(ref _beforeNextAnswer, null)?.Invoke();
        lock (_told)
        {
            _told.Add((AssignReplicasToDirsRequest)(object)request.Build(request.MaxVersion));
            var response = new AssignReplicasToDirsResponse { ErrorCode = _answers.TryDequeue(out ErrorCode answer) ? answer : _answer };
            return new(PeerResult<TResponse>.Of((TResponse)(object)response, request.MaxVersion));
        }
    }

    private void Apply(params IEnumerable<MetadataRecord> records)
    {
        var delta = new MetadataDelta(_image);
        foreach (MetadataRecord record in records)
        {
            delta.Replay(record);
        }
        _image = delta.Apply(new MetadataProvenance(_image.Provenance.LastContainedOffset + 1, 1, 0, true));
        _registry.OnMetadataUpdate(delta, _image);
        _assignments.OnMetadataUpdate(delta, _image);
    }
}
