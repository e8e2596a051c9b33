using Compat.Replication.Metadata;
using Compat.Wire;
using static Compat.Replication.Tests.Metadata.Records;

namespace Compat.Replication.Tests.Metadata;

public sealed class DeletedTopicIdsTests
{
    [Fact]
    public void A_snapshot_proves_the_latest_deletions()
    {
        Uuid[] ids = [.. Enumerable.Range(1, DeletedTopicIds.MaxIds + 2).Select(number => Id(number))];
        MetadataImage image = MetadataImage.Empty.Apply([Broker(1), .. ids.SelectMany(CreateAndDelete)]);

        MetadataImage loaded = MetadataImage.Empty.Apply(ImageWriter.Records(image));

        Assert.True(loaded.DeletedTopicIds.ToSet().SetEquals(ids[2..]));

        static IEnumerable<MetadataRecord> CreateAndDelete(Uuid id) => [.. TopicOf("t", id, 1, 1), Remove(id)];
    }
}
