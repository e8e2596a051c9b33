using System.Text.Json.Serialization;

namespace Compat.Web;

/// <summary>The JSON of <see cref="MetricsSite"/> and <see cref="ClusterIdSite"/>.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(SiteError))]
[JsonSerializable(typeof(ClusterIdReply))]
[JsonSerializable(typeof(GroupsDocument))]
[JsonSerializable(typeof(FaultDocument[]))]
internal sealed partial class SiteJson : JsonSerializerContext;

internal sealed record SiteError(string Error);

internal sealed record ClusterIdReply(string Id, ClusterScope Scope);

internal sealed record ClusterScope(IReadOnlyList<string> Path, Dictionary<string, string> Clusters);
