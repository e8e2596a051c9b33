using Compat.Wire;

namespace Compat.Schemas.Registry;

/// <summary>The ids and GUIDs of one context. Each leads to the version that was last written with it, and from there to the older ones.</summary>
internal sealed class SchemaContext(string prefix)
{
    private readonly Dictionary<int, SchemaVersion> _byId = [];
    private readonly Dictionary<Uuid, SchemaVersion> _byGuid = [];

    public string Prefix => prefix;

    /// <summary>The highest id that was ever given out.</summary>
    public int MaxId { get; set; }

    /// <summary>The highest id that a NOOP record keeps.</summary>
    public int KeptMaxId { get; set; }

    public bool IsEmpty => _byId.Count == 0;

    public SchemaVersion? Find(int id) => _byId.GetValueOrDefault(id);

    public SchemaVersion? Find(Uuid guid) => _byGuid.GetValueOrDefault(guid);

    public SchemaVersion? Find(SchemaContent content)
    {
        SchemaVersion? version = Find(content.Guid);
        while (version is not null && !version.Content.IsSameAs(content))
        {
            version = version.OlderWithGuid;
        }

        return version;
    }

    public void Add(SchemaVersion version)
    {
        version.Content = Find(version.Content)?.Content ?? version.Content;
        version.OlderWithId = Find(version.Id);
        version.OlderWithId?.NewerWithId = version;
        _byId[version.Id] = version;
        version.OlderWithGuid = Find(version.Content.Guid);
        version.OlderWithGuid?.NewerWithGuid = version;
        _byGuid[version.Content.Guid] = version;
    }

    public void Remove(SchemaVersion version)
    {
        version.OlderWithId?.NewerWithId = version.NewerWithId;
        version.NewerWithId?.OlderWithId = version.OlderWithId;
        if (version.NewerWithId is null && _byId.Remove(version.Id) && version.OlderWithId is not null)
        {
            _byId.Add(version.Id, version.OlderWithId);
        }

        version.OlderWithGuid?.NewerWithGuid = version.NewerWithGuid;
        version.NewerWithGuid?.OlderWithGuid = version.OlderWithGuid;
        if (version.NewerWithGuid is null && _byGuid.Remove(version.Content.Guid) && version.OlderWithGuid is not null)
        {
            _byGuid.Add(version.Content.Guid, version.OlderWithGuid);
        }
    }
}
