using Compat.Replication.Metadata;
using Compat.Testing;
using Compat.Wire;

namespace Compat.Checking.Traffic;

/// <summary>Newer request versions name topics by id.</summary>
internal sealed class TopicNames(TestKafka kafka)
{
    public string Of(string? name, Uuid id) => string.IsNullOrEmpty(name) ? Of(id) : name;

    public string Of(Uuid id) => kafka.Client.Image.Topics.TryGet(id, out TopicImage? topic) ? topic.Name : id.ToString();
}
