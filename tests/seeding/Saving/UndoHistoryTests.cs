using Compat.Platform.Files;
using Compat.Seeding.Saving;

namespace Compat.Seeding.Tests.Saving;

public sealed class UndoHistoryTests
{
    private readonly SettableClock _clock = new();
    private readonly MemoryStorage _storage;

    public UndoHistoryTests()
    {
        _storage = new MemoryStorage(_clock);
        _storage.CreateDirectory("/data");
    }

    private HashSet<string?> States => [.. _storage.List("/data").Select(entry => _storage.ReadAllText($"/data/{entry.Name}"))];

    [Fact]
    public void Many_restores_keep_the_first_state_the_longest_used_one_and_the_newest()
    {
        for (int number = 1; number <= 100; number++)
        {
            _clock.Now += number == 40 ? TimeSpan.FromDays(1) : TimeSpan.FromMinutes(1);
            Commit($"{number}", RestoreMode.Replace).Complete();
        }

        Assert.Equal(UndoHistory.MaxFiles + 1, States.Count);
        Assert.Superset(new HashSet<string?> { "1", "40", "97", "98", "99", "100" }, States);
    }

    [Fact]
    public void A_kill_after_the_marker_is_removed_keeps_the_earlier_undo_file()
    {
        Commit("original", RestoreMode.Replace).Complete();
        Commit("second", RestoreMode.Add);
        _storage.DeleteFile($"/data/{RestoreFiles.MarkerName}");

        _ = new RestoreFiles(_storage, "/data");

        Assert.Equal("original", _storage.ReadAllText("/data/before-restore-1.tar.zst"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_undo_keeps_its_file_only_if_it_has_left_something_out(bool isPartial)
    {
        Commit("original", RestoreMode.Replace).Complete();

        Commit("second", RestoreMode.Undo).Complete(isPartial);

        Assert.Equal(isPartial, States.Contains("original"));
    }

    private RestoreFiles Commit(string present, RestoreMode mode)
    {
        var files = new RestoreFiles(_storage, "/data");
        _storage.ReplaceAllText(files.NextUndoPath, present, flush: true);
        files.Commit(mode);
        return files;
    }

    private sealed class SettableClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = DateTimeOffset.UnixEpoch;

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
