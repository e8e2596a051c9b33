using Compat.Log.Tests.Faults;
using Compat.Platform.Files;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

/// <summary>A directory is flushed when a name in it may have changed, and only then.</summary>
public class NameTrackingStorageTests
{
    private readonly SimulatedDisk _disk = new(new FakeTimeProvider());
    private readonly NameTrackingStorage _storage;
    private int _flushes;

    public NameTrackingStorageTests()
    {
        _storage = new NameTrackingStorage(new FaultyStorage(_disk) { Before = (operation, _) => _flushes += operation == StorageOperation.FlushDirectory ? 1 : 0 });
        _storage.CreateDirectory("/d/inner");
        _storage.WriteAllBytes("/d/old", [1], flush: true);
    }

    public static TheoryData<string> Changes => ["create", "truncate", "rename", "delete", "make directory", "delete directory", "move directory"];

    [Fact]
    public void Names_made_one_after_the_other_cost_one_flush()
    {
        _storage.WriteAllBytes("/d/a", [1], flush: true);
        _storage.WriteAllBytes("/d/b", [1], flush: true);

        _storage.FlushDirectory("/d");
        _storage.FlushDirectory("/d/");
        using IStorageFile file = _storage.Open("/d/a", StorageOpenMode.Existing);
        file.Write([2], 1);
        _storage.FlushDirectory("/d");

        Assert.Equal(1, _flushes);
        Assert.All(Enumerable.Range(0, 50), seed => Assert.True(_disk.AfterPowerLoss(new Random(seed)) is { } left && (!left.DirectoryExists("/d") || left.FileExists("/d/b"))));
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public void Every_change_of_a_name_is_flushed(string change)
    {
        _storage.FlushDirectory("/d");

        Change(change);
        _storage.FlushDirectory("/d");

        Assert.Equal(2, _flushes);
    }

    [Fact]
    public void A_directory_with_the_name_of_a_Windows_device_is_flushed_after_each_change()
    {
        // Only Windows 10 and wine resolve this name to a device, and only in a parent that exists.
        string directory = Path.Combine(Paths.Output, "con.events-0");
        _storage.CreateDirectory(directory);
        _storage.FlushDirectory(directory);

        _storage.WriteAllBytes(Path.Combine(directory, "new"), [1], flush: false);
        _storage.FlushDirectory(directory);

        Assert.Equal(2, _flushes);
    }

    [Fact]
    public void A_change_during_a_flush_is_flushed_by_the_next()
    {
        bool isFirst = true;
        FaultyStorage files = new(_disk);
        NameTrackingStorage storage = new(files);
        files.Before = (operation, _) =>
        {
            if (operation == StorageOperation.FlushDirectory)
            {
                _flushes++;
                if (isFirst)
                {
                    isFirst = false;
                    storage.WriteAllBytes("/d/late", [1], flush: true);
                }
            }
        };

        storage.FlushDirectory("/d");
        storage.FlushDirectory("/d");
        storage.FlushDirectory("/d");

        Assert.Equal(2, _flushes);
    }

    [Fact]
    public void A_flush_that_failed_does_not_count()
    {
        FaultyStorage files = new(_disk) { Fault = (operation, _) => operation == StorageOperation.FlushDirectory ? new IOException("The device failed.") : null };
        NameTrackingStorage storage = new(files);

        Assert.Throws<IOException>(() => storage.FlushDirectory("/d"));
        Assert.Throws<IOException>(() => storage.FlushDirectory("/d"));
    }

    private void Change(string change)
    {
        switch (change)
        {
            case "create":
                _storage.WriteAllBytes("/d/new", [1], flush: false);
                break;
            case "truncate":
                _storage.WriteAllBytes("/d/old", [1], flush: false);
                break;
            case "rename":
                _storage.Rename("/d/old", "/d/new");
                break;
            case "delete":
                _storage.DeleteFile("/d/old");
                break;
            case "make directory":
                _storage.CreateDirectory("/d/new");
                break;
            case "delete directory":
                _storage.DeleteDirectory("/d/inner");
                break;
            case "move directory":
                _storage.MoveAside("/d/inner", "/d/aside", "last");
                break;
        }
    }
}
