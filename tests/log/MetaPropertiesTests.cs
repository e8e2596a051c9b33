using Compat.Platform.Files;
using Compat.Wire;
using Microsoft.Extensions.Time.Testing;

namespace Compat.Log.Tests;

public class MetaPropertiesTests
{
    [Fact]
    public void The_file_begins_with_the_time_as_Java_writes_it()
    {
        var time = new FakeTimeProvider(new DateTimeOffset(2026, 3, 5, 7, 8, 9, TimeSpan.Zero));
        var storage = new MemoryStorage(time);
        storage.CreateDirectory("/data");

        new MetaProperties("cluster", 1, Uuid.One).Write(storage, "/data", time);

        Assert.StartsWith("#\n#Thu Mar 05 07:08:09 UTC 2026\n", storage.ReadAllText($"/data/{MetaProperties.FileName}"), StringComparison.Ordinal);
    }
}
