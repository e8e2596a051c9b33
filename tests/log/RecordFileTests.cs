using Compat.Log.Segments;
using Compat.Log.Tests.Faults;

namespace Compat.Log.Tests;

public sealed class RecordFileTests
{
    private readonly RecordFile _records;

    public RecordFileTests()
    {
        LogFixture fixture = new(new SimulatedDisk(TimeProvider.System));
        fixture.AppendValues("a");
        _records = fixture.Log.Segments.Active.Records;
    }

    [Fact]
    public void An_idle_file_releases_its_handle_but_not_during_a_read()
    {
        SharedFile file = _records.Acquire();
        Assert.False(_records.TryCloseIdle());
        Assert.Equal(_records.Size, file.File.Length);
        file.Dispose();

        Assert.True(_records.TryCloseIdle());

        Assert.Throws<ObjectDisposedException>(() => file.File.Length);
    }

    [Fact]
    public void A_closed_segment_starts_no_response_that_it_could_not_finish()
    {
        _records.Close();

        Assert.Throws<ObjectDisposedException>(_records.AddResponse);
    }
}
