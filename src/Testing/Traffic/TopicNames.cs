using Compat.Replication.Metadata;
using Compat.Wire;

namespace Compat.Testing.Traffic;

/// <summary>Newer request versions name topics by id. An unknown id stands for itself.</summary>
internal sealed class TopicNames(Func<TopicsImage> topics)
{
    public TopicsImage Image => topics();

    public string Of(string? name, Uuid id) => string.IsNullOrEmpty(name) ? Of(id) : name;

    public string Of(Uuid id) => Image.TryGet(id, out TopicImage? topic) ? topic.Name : id.ToString();

    public TopicPartition PartitionOf(string? name, Uuid id, int index) => new(Of(name, id), index);

    public TopicImage? Find(string name) => Image.TryGet(name, out TopicImage? topic) ? topic : null;

    public bool Exists(TopicPartition partition) => Image.Partition(partition) is not null;
}
