using Compat.Seeding.Sources;
using Compat.Text;
using Compat.Text.Yaml;

namespace Compat.Seeding.Declarations;

/// <summary>Reads documents with <c>apiVersion</c> and <c>kind</c>: the topics of Strimzi and jikkou, Strimzi's users, and what those refer to.</summary>
internal sealed class ResourceReader(DeclarationSet set, SeedContext context)
{
    private const string Strimzi = "kafka.strimzi.io";
    private const string Jikkou = "kafka.jikkou.io";
    private const string List = "List";

    private readonly List<YamlNode> _jikkouTopics = [];
    private readonly Dictionary<string, YamlNode> _configMaps = [];
    private readonly StrimziUsers _users = new(set, context);

    public void Add(YamlNode resource) => Add(resource, null, null);

    /// <summary>Reads the resources that refer to others.</summary>
    public void Finish()
    {
        _jikkouTopics.ForEach(ReadJikkouTopic);
        _users.Finish();
    }

    private static YamlNode Whole(YamlNode resource) => resource.Allow("apiVersion", "kind", "metadata", "spec", "status");

    /// <summary>The items of a typed list may leave out version and kind.</summary>
    private void Add(YamlNode resource, string? listVersion, string? itemKind)
    {
        string? version = resource.Find("apiVersion")?.Text ?? listVersion;
        string? kind = resource.Find("kind")?.Text ?? itemKind;
        string? group = version?.Split('/')[0];
        if (kind is not null && kind.EndsWith(List, StringComparison.Ordinal) && (kind == List || group is Strimzi or Jikkou or "v1" or "core.jikkou.io"))
        {
            foreach (YamlNode item in resource.Allow("apiVersion", "kind", "metadata", "items").Find("items")?.Items ?? [])
            {
                Add(item, version, kind == List ? null : kind[..^List.Length]);
            }
        }
        else if (kind == "KafkaTopic" && group == Strimzi)
        {
            ReadStrimziTopic(Whole(resource));
        }
        else if (kind == "KafkaUser" && group == Strimzi)
        {
            _users.AddUser(Whole(resource));
        }
        else if (kind == "Secret" && group == "v1")
        {
            _users.AddSecret(resource);
        }
        else if (kind == "KafkaTopic" && group == Jikkou)
        {
            _jikkouTopics.Add(Whole(resource));
        }
        else if (kind == "ConfigMap" && group == "core.jikkou.io")
        {
            _configMaps[resource.Require("metadata").Require("name").Text] = resource;
        }
        else
        {
            Skip(resource, version, group, kind);
        }
    }

    /// <summary>A resource of another kind is skipped, but one that is nearly a topic or a user is a mistake.</summary>
    private void Skip(YamlNode resource, string? version, string? group, string? kind)
    {
        string[] kinds = ["KafkaTopic", "KafkaUser"];
        bool isOurKind = Array.IndexOf(kinds, kind) >= 0;
        bool isOurGroup = group is Strimzi or Jikkou;
        if ((isOurKind && version is null) || (isOurGroup && kind is null))
        {
            throw Whole(resource).Error(kind is null ? "kind is missing" : $"apiVersion is missing; for Strimzi it is {Strimzi}/v1beta2");
        }

        if (isOurGroup && !isOurKind && Spelling.Nearest(kind!, kinds, 2) is { } meantKind)
        {
            throw resource.Error($"unknown kind {kind}; did you mean {meantKind}?");
        }

        if (isOurKind && !isOurGroup && Spelling.Nearest(group!, [Strimzi, Jikkou], 2) is { } meantGroup)
        {
            throw resource.Error($"unknown apiVersion {version}; did you mean {meantGroup}{version![group!.Length..]}?");
        }

        context.Warn($"{resource.Origin}: {kind ?? "the document"} of {version ?? "no apiVersion"} is skipped; only KafkaTopic and KafkaUser of Strimzi and KafkaTopic of jikkou are applied");
    }

    private void ReadStrimziTopic(YamlNode resource)
    {
        YamlNode? spec = resource.Find("spec")?.Allow("topicName", "partitions", "replicas", "config");
        AddTopic(spec?.Find("topicName") ?? resource.Require("metadata").Require("name"), spec, TopicFields.Configs(spec?.Find("config"), []));
    }

    private void ReadJikkouTopic(YamlNode resource)
    {
        YamlNode metadata = resource.Require("metadata");
        if (metadata.Find("annotations")?.Find("jikkou.io/delete")?.Text is "true" or "True")
        {
            context.Inform($"{resource.Origin}: the topic is skipped, because it is marked with jikkou.io/delete");
            return;
        }

        YamlNode? spec = resource.Find("spec")?.Allow("partitions", "replicas", "configs", "configMapRefs");
        Dictionary<string, string> configs = TopicFields.Configs(spec?.Find("configs"), []);

        // As in jikkou, a ConfigMap wins over the topic's own settings.
        foreach (YamlNode name in spec?.Find("configMapRefs")?.Items ?? [])
        {
            TopicFields.Configs((_configMaps.GetValueOrDefault(name.Text) ?? throw name.Error($"no file has the ConfigMap {name}")).Find("data"), configs);
        }

        AddTopic(metadata.Require("name"), spec, configs);
    }

    private void AddTopic(YamlNode name, YamlNode? spec, Dictionary<string, string> configs) => TopicFields.Add(
        set,
        new DeclaredTopic(name.Text, name.Origin) { Partitions = TopicFields.Partitions(spec?.Find("partitions")), Replicas = TopicFields.Replicas(spec?.Find("replicas")), Configs = configs },
        context);
}
