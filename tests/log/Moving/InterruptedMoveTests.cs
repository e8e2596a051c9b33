using Compat.Platform.Files;
using Compat.Wire;
using static Compat.Log.Tests.Moving.MoveFixture;

namespace Compat.Log.Tests.Moving;

/// <summary>What a start makes of the copies that it finds, which Apache Kafka leaves under the same names.</summary>
public class InterruptedMoveTests
{
    private readonly MoveFixture _fixture = new();

    [Fact]
    public void A_move_that_had_not_begun_is_not_forgotten()
    {
        using LogManager manager = _fixture.Start();
        Append(Make(manager), "x");
        manager.Mover.Move(Partition, Path.GetFullPath("/b"));

        using LogManager next = _fixture.Start(_fixture.Memory.Copy());
        Assert.Equal("/b", Assert.Single(next.Mover.Moves).Target.Path);
    }

    [Fact]
    public void The_next_start_begins_the_move_again()
    {
        MemoryStorage killed;
        using (LogManager manager = _fixture.Start())
        {
            Append(Make(manager), "x");
            manager.Mover.MoveBytesPerSecond = 4;
            manager.Mover.Move(Partition, Path.GetFullPath("/b"));
            manager.Mover.OnAssignment = (_, _) => { };
            _fixture.Pass(1);
            killed = _fixture.Memory.Copy();
        }

        Assert.EndsWith("-future", Assert.Single(_fixture.Logs("/b")), StringComparison.Ordinal);
        foreach (MemoryStorage left in (MemoryStorage[])[killed, _fixture.Memory])
        {
            using LogManager next = _fixture.Start(left);
            Assert.Equal("/b", Assert.Single(next.Mover.Moves).Target.Path);
            _fixture.UntilIn(next, "/b");
            Assert.True(next.TryGet(Partition, out PartitionLog? log));
            Assert.Equal(("/b/t-0", 1), (Paths.AsUnix(log.DirectoryPath), log.LogEndOffset));
            _fixture.Pass(1);
            Assert.Equal("t-0", Assert.Single(left.List("/b"), entry => entry.IsDirectory).Name);
        }
    }

    [Fact]
    public void A_stop_leaves_a_whole_copy_where_the_metadata_may_name_it()
    {
        using (LogManager manager = _fixture.Start())
        {
            PartitionLog log = Make(manager);
            Append(log, "x");
            manager.Mover.OnAssignment = (_, _) => { };
            manager.Mover.Move(Partition, Path.GetFullPath("/b"));
            _fixture.Pass(1);
            Append(log, "y");
        }

        string copy = Assert.Single(_fixture.Logs("/b"));
        Assert.Equal(_fixture.Files("/a/t-0")["00000000000000000000.log"], _fixture.Files($"/b/{copy}")["00000000000000000000.log"]);
    }

    [Fact]
    public void No_empty_log_takes_the_place_of_one_that_is_not_mounted_and_a_person_may_take_the_copy()
    {
        using (LogManager manager = _fixture.Start())
        {
            Append(Make(manager), Numbers(0, 40));
            manager.Mover.OnAssignment = (_, _) => { };
            manager.Mover.Move(Partition, Path.GetFullPath("/b"));
            _fixture.Pass(1);
        }

        string copy = Assert.Single(_fixture.Logs("/b"));
        _fixture.Memory.Rename("/a", "/unmounted");
        Uuid target;
        using (LogManager next = _fixture.Start())
        {
            target = next.Directories[1].DirectoryId;
            IOException refused = Assert.Throws<IOException>(() => next.GetOrCreate(Partition, TopicId, SmallSegments, target));
            Assert.Contains($"/b/{copy}", Paths.AsUnix(refused.Message), StringComparison.Ordinal);

            // Another topic of that name has nothing to do with it, and neither has a replica whose leader has the records.
            next.GetOrCreate(Partition, new Uuid(5, 6), SmallSegments, target);
            next.Delete(Partition);
            Assert.Equal(0, next.GetOrCreate(Partition, TopicId, SmallSegments, target, isCopied: true).LogEndOffset);
            next.Delete(Partition);
        }

        _fixture.Memory.Rename($"/b/{copy}", "/b/t-0");
        using LogManager last = _fixture.Start();
        Assert.Equal(Numbers(0, 40), Batches.Values(last.GetOrCreate(Partition, TopicId, SmallSegments, target).ReadBatches(0)).Select(record => record.Value));
    }

    [Fact]
    public void Of_a_log_that_is_in_both_directories_the_one_counts_that_the_metadata_names()
    {
        Uuid target;
        using (LogManager manager = _fixture.Start())
        {
            target = manager.Directories[1].DirectoryId;
            PartitionLog log = Make(manager);
            Append(log, "x");
            log.Flush();

            // The former directory cannot be put aside.
            _fixture.Storage.Fault = (operation, path) =>
                operation == Faults.StorageOperation.Rename && path.StartsWith("/a/t-0", StringComparison.Ordinal) ? new IOException("EIO") : null;
            manager.Mover.Move(Partition, Path.GetFullPath("/b"));
            _fixture.UntilIn(manager, "/b");
            Append(log, "y");
        }

        _fixture.Storage.Heal();
        Assert.Equal(["t-0"], _fixture.Logs("/a"));
        using LogManager next = _fixture.Start(configOf: found => found.DirectoryId == Uuid.Zero || found.DirectoryId == target ? SmallSegments : null);
        Assert.True(next.TryGet(Partition, out PartitionLog? again));
        Assert.Equal(("/b/t-0", 2), (Paths.AsUnix(again.DirectoryPath), again.LogEndOffset));
        Assert.EndsWith("-stray", Assert.Single(_fixture.Logs("/a")), StringComparison.Ordinal);
    }
}
