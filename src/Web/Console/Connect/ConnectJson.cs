using System.Text.Json.Serialization;

namespace Compat.Web.Console.Connect;

/// <summary>The JSON of <see cref="ConnectRoutes"/>.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(ConnectReply))]
internal sealed partial class ConnectJson : JsonSerializerContext;

internal sealed record ConnectReply(
    string Bootstrap,
    string Listener,
    string Protocol,
    string? Mechanism,
    IReadOnlyList<string> Mechanisms,
    IReadOnlyList<string> Notes,
    IReadOnlyList<ListenerAddress> Listeners,
    IReadOnlyList<ListedExample> Examples);

internal sealed record ListenerAddress(string Name, string Address);

internal sealed record ListedExample(
    string Id,
    string Language,
    string File,
    string Install,
    string Run,
    IReadOnlyList<string> Variables,
    string Text);
