using Compat.Log.Configuration;
using Compat.Log.Moving;
using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Compat.Wire;
using static Compat.Log.Tests.Moving.MoveFixture;

namespace Compat.Log.Tests.Moving;

/// <summary>Logs that move to another log directory.</summary>
public class MoveTests
{
    private readonly MoveFixture _fixture = new();

    [Fact]
    public void A_log_goes_on_in_the_other_directory_with_its_records_producers_and_start()
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = Make(manager);
        byte[] idempotent = Batches.FromProducer(7, 0, 0, 2);
        Append(log, idempotent.ToArray());
        Append(log, Numbers(2, 40));
        log.DeleteRecordsBefore(1);

        Assert.Equal(ErrorCode.None, manager.Mover.Move(Partition, Path.GetFullPath("/b")));
        Assert.Equal("/b", Assert.Single(manager.Mover.Moves).Target.Path);
        _fixture.UntilIn(manager, "/b");

        Assert.Equal("/b/t-0", Paths.AsUnix(log.DirectoryPath));
        Assert.True(log.AppendAsLeader(idempotent.ToArray(), 0).IsDuplicate);
        Append(log, "after");
        Assert.Equal((1, 41), (log.LogStartOffset, log.LogEndOffset));
        _fixture.Pass(1);
        Assert.Empty(_fixture.Logs("/a"));

        // As a killed process leaves it.
        using LogManager next = _fixture.Start(_fixture.Memory.Copy());
        Assert.True(next.TryGet(Partition, out PartitionLog? again));
        Assert.Equal(("/b/t-0", 1, 41), (Paths.AsUnix(again.DirectoryPath), again.LogStartOffset, again.LogEndOffset));
        Assert.True(again.AppendAsLeader(idempotent.ToArray(), 0).IsDuplicate);
    }

    [Fact]
    public void The_files_are_the_same_byte_for_byte()
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = Make(manager, SmallSegments with { FileDeleteDelayMs = 60_000 });
        Append(log, Batches.FromProducer(7, 0, 0, transactional: true));
        log.AppendAsLeader(Batches.Marker(commit: false, 7, 0), 0, AppendOrigin.Coordinator);
        log.AssignEpoch(3);
        for (int index = 2; index < 30; index++)
        {
            Assert.Equal(ErrorCode.None, log.AppendAsLeader(Batches.FromProducer(8, 0, index), 3).ErrorCode);
        }

        log.Flush();
        Dictionary<string, string> before = _fixture.Files("/a/t-0");
        Assert.Contains("00000000000000000000.txnindex", before.Keys);
        Assert.Contains("leader-epoch-checkpoint", before.Keys);

        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        _fixture.UntilIn(manager, "/b");

        Assert.Equal(before.OrderBy(file => file.Key), _fixture.Files("/b/t-0").OrderBy(file => file.Key));
    }

    [Fact]
    public void Naming_the_present_directory_ends_a_move_and_naming_another_changes_it()
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = Make(manager);
        Append(log, "x");
        manager.Mover.OnAssignment = (_, _) => { };
        Assert.Equal(ErrorCode.None, manager.Mover.Move(Partition, Path.GetFullPath("/b")));
        _fixture.Pass(1);
        Assert.EndsWith("-future", Assert.Single(_fixture.Logs("/b")), StringComparison.Ordinal);

        Assert.Equal(ErrorCode.None, manager.Mover.Move(Partition, Path.GetFullPath("/a")));
        _fixture.Pass(1);
        Assert.Empty(manager.Mover.Moves);
        Assert.Equal("/a/t-0", Paths.AsUnix(log.DirectoryPath));
        Assert.Empty(_fixture.Logs("/b"));

        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        _fixture.Pass(1);
        manager.Mover.OnAssignment = null;
        manager.Mover.Move(Partition, Path.GetFullPath("/c"));
        _fixture.UntilIn(manager, "/c");
        _fixture.Pass(1);
        Assert.Equal((0, 0), (_fixture.Logs("/a").Length, _fixture.Logs("/b").Length));
    }

    [Fact]
    public void The_metadata_names_the_new_directory_before_the_log_is_there()
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = Make(manager);
        Append(log, "x");
        List<string> assigned = [];
        manager.Mover.OnAssignment = (_, directory) => assigned.Add(directory.Path);

        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        _fixture.Pass(3);
        Append(log, "y");
        _fixture.Pass(1);
        Assert.Equal(("/a/t-0", 0), (Paths.AsUnix(log.DirectoryPath), Assert.Single(manager.Mover.Moves).OffsetLag));
        Assert.Equal(["/b"], assigned);

        manager.Mover.ConfirmMove(Partition, manager.Directories[2].DirectoryId);
        _fixture.Pass(1);
        Assert.Equal("/a/t-0", Paths.AsUnix(log.DirectoryPath));
        manager.Mover.ConfirmMove(Partition, manager.Directories[1].DirectoryId);
        _fixture.UntilIn(manager, "/b");
        Assert.Equal(["/b"], assigned);
    }

    [Fact]
    public void The_metadata_names_the_former_directory_again_when_a_move_fails()
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = Make(manager);
        Append(log, "x");
        List<string> assigned = [];
        manager.Mover.OnAssignment = (_, directory) => assigned.Add(directory.Path);
        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        _fixture.Pass(1);

        _fixture.Storage.Fault = (operation, path) => operation == StorageOperation.Write && path.StartsWith("/b", StringComparison.Ordinal) ? new IOException("EROFS") : null;
        Append(log, "y");
        _fixture.Pass(1);

        Assert.Empty(manager.Mover.Moves);
        Assert.Equal(["/b", "/a"], assigned);
        Append(log, "z");
        Assert.Equal(("/a/t-0", 3), (Paths.AsUnix(log.DirectoryPath), log.LogEndOffset));
        Assert.Contains(_fixture.Logger.Lines, line => line.Contains("Moving t-0 to log directory /b failed", StringComparison.Ordinal));
    }

    [Fact]
    public void The_end_of_a_move_does_not_take_back_where_the_next_one_goes()
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = Make(manager);
        Append(log, "x");
        List<string> assigned = [];
        manager.Mover.OnAssignment = (_, directory) => assigned.Add(directory.Path);
        manager.Mover.Move(Partition, Path.GetFullPath("/b"));

        // Another directory is named while a piece is being copied.
        _fixture.Storage.Before = (operation, path) =>
        {
            if (operation == StorageOperation.Write && path.StartsWith("/b", StringComparison.Ordinal) && path.EndsWith(".log", StringComparison.Ordinal))
            {
                _fixture.Storage.Before = (_, _) => { };
                manager.Mover.Move(Partition, Path.GetFullPath("/c"));
            }
        };
        _fixture.Pass(1);

        Assert.Equal("/c", Assert.Single(manager.Mover.Moves).Target.Path);
        Assert.Equal("/c", assigned[^1]);
        manager.Mover.ConfirmMove(Partition, manager.Directories[2].DirectoryId);
        _fixture.UntilIn(manager, "/c");
    }

    [Fact]
    public void The_rate_is_held()
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = Make(manager, LogConfig.Default);
        for (int index = 0; index < 30; index++)
        {
            Append(log, new string('x', 100_000));
        }

        // Three megabytes, of which the last one is copied at once.
        manager.Mover.MoveBytesPerSecond = 1_000_000;
        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        _fixture.Pass(1.5);
        Assert.InRange(Assert.Single(manager.Mover.Moves).Size, 1_000_000, 2_000_000);
        _fixture.Pass(1.5);
        Assert.Empty(manager.Mover.Moves);
    }

    [Fact]
    public void A_move_waits_for_room_and_takes_none_from_the_logs_that_are_there()
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = Make(manager);
        Append(log, Numbers(0, 40));
        _fixture.Memory.Room = new StorageVolume(1_000_000, log.Size - 1);

        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        _fixture.Pass(5);
        Assert.Equal(["partition.metadata"], _fixture.Files($"/b/{Assert.Single(_fixture.Logs("/b"))}").Keys);
        Assert.Single(_fixture.Logger.Lines, line => line.Contains("which is full", StringComparison.Ordinal));

        _fixture.Memory.Room = new StorageVolume(1_000_000, log.Size);
        _fixture.Storage.Fault = (operation, path) => operation == StorageOperation.Write && path.Contains("-future", StringComparison.Ordinal) ? new StorageFullException("ENOSPC") : null;
        _fixture.Pass(5);
        Assert.Equal(0, Assert.Single(manager.Mover.Moves).Size);
        Append(log, "x");

        _fixture.Memory.Room = new StorageVolume(-1, -1);
        _fixture.Storage.Heal();
        _fixture.UntilIn(manager, "/b");
        Assert.Equal(41, log.LogEndOffset);
    }

    [Fact]
    public void A_move_that_waits_does_not_hold_up_others()
    {
        using LogManager manager = _fixture.Start();
        Append(Make(manager), "x");
        TopicPartition other = new("other", 0);
        Append(manager.GetOrCreate(other, new Uuid(3, 4), SmallSegments, manager.Directories[0].DirectoryId), "y");
        _fixture.Storage.Fault = (operation, path) => operation == StorageOperation.Write && path.StartsWith("/b", StringComparison.Ordinal) ? new StorageFullException("ENOSPC") : null;

        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        manager.Mover.Move(other, Path.GetFullPath("/c"));
        _fixture.Pass(0.5);

        Assert.Equal("/c", manager.DirectoryOf(other)!.Path);
        Assert.Equal(Partition, Assert.Single(manager.Mover.Moves).TopicPartition);
    }

    [Fact]
    public void A_target_that_is_removed_ends_the_move()
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = Make(manager);
        Append(log, "x");
        manager.Mover.OnAssignment = (_, _) => { };
        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        _fixture.Pass(0.5);

        _fixture.Memory.DeleteDirectory("/b");
        _fixture.Pass(3);

        Assert.Empty(manager.Mover.Moves);
        Assert.False(_fixture.Memory.DirectoryExists("/b"));
        Append(log, "y");
        Assert.Equal("/a/t-0", Paths.AsUnix(log.DirectoryPath));
    }

    [Fact]
    public void What_cannot_be_moved_is_refused_with_its_reason()
    {
        using LogManager manager = _fixture.Start();
        Make(manager);

        Assert.Equal(ErrorCode.LogDirNotFound, manager.Mover.Move(Partition, Path.GetFullPath("/d")));
        Assert.Equal(ErrorCode.LogDirNotFound, manager.Mover.Move(Partition, "b"));
        Assert.Equal(ErrorCode.LogDirNotFound, manager.Mover.Move(Partition, ""));
        Assert.Equal(ErrorCode.ReplicaNotAvailable, manager.Mover.Move(new TopicPartition("other", 0), Path.GetFullPath("/b")));
        Assert.Equal(ErrorCode.InvalidTopicException, manager.Mover.Move(new TopicPartition(new string('x', 249), 0), Path.GetFullPath("/b")));

        _fixture.Memory.DeleteDirectory("/b");
        _fixture.Pass(3);
        Assert.Equal(ErrorCode.KafkaStorageError, manager.Mover.Move(Partition, Path.GetFullPath("/b")));
        Assert.Equal(ErrorCode.KafkaStorageError, manager.Mover.Move(Partition, Path.GetFullPath("/c")));
        Assert.Equal(ErrorCode.None, manager.Mover.Move(Partition, Path.GetFullPath("/a")));
    }

    [Fact]
    public void A_partition_that_is_not_here_yet_is_made_where_it_was_asked_for()
    {
        using LogManager manager = _fixture.Start();
        Assert.Equal(ErrorCode.ReplicaNotAvailable, manager.Mover.Move(Partition, Path.GetFullPath("/c")));

        Assert.Equal("/c/t-0", Paths.AsUnix(manager.GetOrCreate(Partition, TopicId, SmallSegments).DirectoryPath));
    }

    [Fact]
    public void The_moves_can_be_seen_with_what_they_lack()
    {
        using LogManager manager = _fixture.Start();
        PartitionLog log = Make(manager);
        Append(log, Numbers(0, 10));
        manager.Mover.MoveBytesPerSecond = 0;
        manager.Mover.Move(Partition, Path.GetFullPath("/b"));
        _fixture.Pass(1);

        LogMove move = Assert.Single(manager.Mover.Moves);
        Assert.Equal((Partition, 0, 10), (move.TopicPartition, move.Size, move.OffsetLag));
    }
}
