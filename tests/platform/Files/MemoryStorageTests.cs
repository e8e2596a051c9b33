using Compat.Platform.Files;

namespace Compat.Platform.Tests.Files;

public sealed class MemoryStorageTests
{
    private readonly MemoryStorage _storage = new(TimeProvider.System);

    public MemoryStorageTests() => _storage.CreateDirectory("/data");

    [Fact]
    public void A_file_and_its_copies_match_independent_streams()
    {
        var random = new Random(1);
        List<(MemoryStorage Storage, MemoryStream Model)> copies = [(_storage, new MemoryStream())];
        Write("/data/file", []);
        for (int step = 0; step < 1000; step++)
        {
            (MemoryStorage storage, MemoryStream model) = copies[random.Next(copies.Count)];
            using IStorageFile file = storage.Open("/data/file", StorageOpenMode.Existing);
            int position = Math.Max(0, (random.Next(7) * PagedBytes.PageBytes / 2) + random.Next(-2, 3));
            if (step % 100 == 99)
            {
                copies.Add((storage.Copy(), new MemoryStream()));
                model.WriteTo(copies[^1].Model);
            }
            else if (random.Next(3) == 0)
            {
                file.Truncate(position);
                model.SetLength(position);
            }
            else
            {
                byte[] bytes = new byte[1 << random.Next(18)];
                bytes.AsSpan().Fill((byte)step);
                file.Write(bytes, position);
                model.Position = position;
                model.Write(bytes);
            }

            int from = random.Next((int)model.Length);
            byte[] read = new byte[model.Length + 1];
            read.AsSpan().Fill(0xEE);
            Assert.True(read.AsSpan(0, file.Read(read, from)).SequenceEqual(model.ToArray().AsSpan(from)), $"step {step}");
            Assert.Equal(model.Length, storage.UsedBytes);
        }
    }

    [Fact]
    public void A_growing_file_and_its_copy_allocate_little_more_than_the_data()
    {
        byte[] bytes = new byte[1000];
        using IStorageFile file = _storage.Open("/data/file", StorageOpenMode.Truncate);
        long before = GC.GetAllocatedBytesForCurrentThread();
        while (file.Length < 5_000_000)
        {
            file.Write(bytes, file.Length);
        }

        _storage.Copy();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 5_000_000, 5_500_000);
    }

    [Fact]
    public void Replaced_and_deleted_files_free_their_space()
    {
        _storage.CreateDirectory("/data/a/b");
        Write("/data/a/b/nested", new byte[100]);
        Write("/data/old", new byte[10]);
        Write("/data/new", new byte[1]);

        _storage.Rename("/data/new", "/data/old");
        Assert.Equal(101, _storage.UsedBytes);
        _storage.DeleteFile("/data/old");
        _storage.Rename("/data/a", "/data/moved");
        Assert.Equal(100, _storage.UsedBytes);
        Assert.Equal("moved", Assert.Single(_storage.List("/data")).Name);
        _storage.DeleteDirectory("/data/moved");

        Assert.Equal(0, _storage.UsedBytes);
        Assert.Empty(_storage.List("/data"));
    }

    private void Write(string path, byte[] bytes)
    {
        using IStorageFile file = _storage.Open(path, StorageOpenMode.Truncate);
        file.Write(bytes, 0);
    }
}
