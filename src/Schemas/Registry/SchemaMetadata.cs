using System.Buffers;
using System.Text;
using System.Text.Json;

namespace Compat.Schemas.Registry;

/// <summary>Tags and properties that are part of a schema's identity. Instances are immutable.</summary>
public sealed class SchemaMetadata
{
    /// <summary>The property that holds the version which a request asked for.</summary>
    internal const string VersionProperty = "confluent:version";

    private readonly SortedDictionary<string, SortedSet<string>> _tags;
    private readonly SortedDictionary<string, string> _properties;
    private readonly SortedSet<string> _sensitive;

    internal SchemaMetadata()
        : this(new(StringComparer.Ordinal), new(StringComparer.Ordinal), new(StringComparer.Ordinal))
    {
    }

    private SchemaMetadata(SortedDictionary<string, SortedSet<string>> tags, SortedDictionary<string, string> properties, SortedSet<string> sensitive)
    {
        _tags = tags;
        _properties = properties;
        _sensitive = sensitive;
        Json = Write();
    }

    /// <summary>The stored form, with everything sorted. Equal metadata has equal bytes.</summary>
    public byte[] Json { get; }

    /// <summary>A copy without <see cref="VersionProperty"/>. A lookup needs it for each version of a subject, so it is kept.</summary>
    internal SchemaMetadata WithoutVersion => field ??= With(VersionProperty, null);

    internal string? this[string property] => _properties.GetValueOrDefault(property);

    internal static SchemaMetadata Read(JsonElement metadata)
    {
        SortedDictionary<string, SortedSet<string>> tags = new(StringComparer.Ordinal);
        if (metadata.Require("metadata", JsonValueKind.Object).Find("tags", JsonValueKind.Object, out JsonElement tagged))
        {
            foreach (JsonProperty member in tagged.EnumerateObject())
            {
                tags[member.Name] = member.Value.AsSortedSet(member.Name);
            }
        }

        return new(tags, metadata.SortedTexts("properties"), metadata.SortedSet("sensitive"));
    }

    internal static SchemaMetadata? Read(JsonElement parent, string name) => parent.Find(name, JsonValueKind.Object, out JsonElement value) ? Read(value) : null;

    internal static bool AreEqual(SchemaMetadata? a, SchemaMetadata? b) => a is null || b is null ? a == b : a.Json.AsSpan().SequenceEqual(b.Json);

    /// <summary>Both together. Where both have a tag list or a property, <paramref name="upper"/> wins.</summary>
    internal static SchemaMetadata? Merge(SchemaMetadata? lower, SchemaMetadata? upper)
    {
        if (lower is null || upper is null)
        {
            return lower ?? upper;
        }

        SortedSet<string> sensitive = new(lower._sensitive, StringComparer.Ordinal);
        sensitive.UnionWith(upper._sensitive);
        return new(Merge(lower._tags, upper._tags), Merge(lower._properties, upper._properties), sensitive);
    }

    /// <summary>A copy with a property set, or removed if the value is null.</summary>
    internal SchemaMetadata With(string property, string? value)
    {
        SortedDictionary<string, string> properties = new(_properties, StringComparer.Ordinal);
        properties.Remove(property);
        if (value is not null)
        {
            properties.Add(property, value);
        }

        return new(_tags, properties, _sensitive);
    }

    internal void WriteGuidInput(IBufferWriter<byte> input)
    {
        foreach ((string name, SortedSet<string> tags) in _tags)
        {
            Encoding.UTF8.GetBytes(name + string.Concat(tags), input);
        }

        foreach ((string name, string value) in _properties)
        {
            Encoding.UTF8.GetBytes(name + value, input);
        }

        Encoding.UTF8.GetBytes(string.Concat(_sensitive), input);
    }

    private static SortedDictionary<string, T> Merge<T>(SortedDictionary<string, T> lower, SortedDictionary<string, T> upper)
        where T : class
    {
        SortedDictionary<string, T> merged = new(lower, StringComparer.Ordinal);
        foreach ((string name, T value) in upper)
        {
            merged[name] = value;
        }

        return merged;
    }

    private byte[] Write()
    {
        JsonBuffer json = new JsonBuffer().Open('{');
        if (_tags.Count > 0)
        {
            json.Name("tags").Open('{');
            foreach ((string name, SortedSet<string> tags) in _tags)
            {
                json.Name(name).Values(tags);
            }

            json.Close('}');
        }

        if (_properties.Count > 0)
        {
            json.Name("properties").Open('{');
            foreach ((string name, string value) in _properties)
            {
                json.Name(name).Value(value);
            }

            json.Close('}');
        }

        if (_sensitive.Count > 0)
        {
            json.Name("sensitive").Values(_sensitive);
        }

        return json.Close('}').Take();
    }
}
