using Compat.Wire;

namespace Compat.Schemas.Registry.Decisions;

/// <summary>Finds one schema by subject, id or GUID.</summary>
public static class Queries
{
    /// <summary>A version, or the latest for -1. For a name without a context, it also tries that name in the other contexts.</summary>
    public static FoundSchema GetVersion(this RegistryCall call, string name, int number, bool includeDeleted) => new(FindVersion(call, name, number, includeDeleted));

    /// <summary>The highest version whose metadata has each key with the value at the same position.</summary>
    public static FoundSchema GetLatestWithMetadata(this RegistryCall call, string name, IReadOnlyList<string> keys, IReadOnlyList<string> values, bool includeDeleted)
    {
        name = call.Target(name, RegistryRight.Read);
        return call.State.FindSubject(name)?.FindLast(Matches) is { } found ? new(found)
            : throw (call.Exists(name, includeDeleted) ? new(404, 40403, "Schema not found. No version has these metadata properties.") : Errors.SubjectNotFound(name));

        bool Matches(SchemaVersion version)
        {
            bool matches = version.Content.Metadata is not null && (includeDeleted || !version.IsDeleted);
            for (int i = 0; matches && i < keys.Count && i < values.Count; i++)
            {
                matches = version.Content.Metadata![keys[i]] == values[i];
            }

            return matches;
        }
    }

    /// <summary>The schema with an id, also a soft-deleted one.</summary>
    /// <param name="call">The request's run.</param>
    /// <param name="id">The id.</param>
    /// <param name="hint">Empty, a context's prefix, or a subject. Outside the default context, the subject must have the id.</param>
    public static FoundSchema GetById(this RegistryCall call, int id, string hint)
    {
        SchemaVersion version = FindById(call, id, hint);
        return new(version) { MaxId = call.State.FindSubject(version.Subject)!.Context.MaxId };
    }

    /// <summary>The schema with a GUID, from the first context that has it.</summary>
    public static FoundSchema GetByGuid(this RegistryCall call, string guid) =>
        FindByGuid(call, guid).FirstOrDefault() is { } version ? new(version) : throw new RegistryException(404, 40403, $"Schema {Errors.Quote(guid)} not found");

    /// <summary>One version with the GUID from each context.</summary>
    public static List<FoundSchema> ListByGuid(this RegistryCall call, string guid) => [.. FindByGuid(call, guid).Select(version => new FoundSchema(version))];

    internal static SchemaVersion FindVersion(RegistryCall call, string name, int number, bool includeDeleted)
    {
        name = call.Target(name, RegistryRight.Read);
        return call.State.FindSubject(name)?.Find(number, includeDeleted)
            ?? InOtherContexts(call, name, subject => subject.Find(number, includeDeleted))
            ?? throw (call.Exists(name, includeDeleted) ? Errors.VersionNotFound(number) : Errors.SubjectNotFound(name));
    }

    internal static SchemaVersion FindById(RegistryCall call, int id, string hint)
    {
        hint = call.Unalias(hint);
        string prefix = SubjectNames.ContextOf(hint);
        SchemaVersion? found = null;
        if (hint != prefix)
        {
            SchemaVersion? WithId(Subject? subject) =>
                subject?.Context.Find(id) is not { } last ? null : last.Subject == subject.Name ? last : subject.FindLast(version => version.Id == id);

            found = WithId(call.State.FindSubject(hint)) ?? InOtherContexts(call, hint, WithId);
            if (found is not null && call.MayRead(found.Subject))
            {
                return found;
            }
        }

        SchemaVersion? newest = found is not null || hint == prefix || prefix == "" ? call.State.FindContext(prefix)?.Find(id) : null;
        for (SchemaVersion? version = newest; version is not null; version = version.OlderWithId)
        {
            if (call.MayRead(version.Subject))
            {
                return version;
            }
        }

        throw newest is null
            ? new RegistryException(404, 40403, $"Schema {id} not found")
            : new RegistryException(403, 40301, $"User is denied operation Read on every subject that has schema {id}");
    }

    /// <summary>The first result from a subject of the same name in another context. It fails if the caller may not read that one, because the next may be another schema.</summary>
    private static SchemaVersion? InOtherContexts(RegistryCall call, string name, Func<Subject, SchemaVersion?> find)
    {
        foreach (string namesake in call.State.NamesakesOf(name))
        {
            if (find(call.State.FindSubject(namesake)!) is { } version)
            {
                call.Demand(RegistryRight.Read, namesake);
                return version;
            }
        }

        return null;
    }

    private static IEnumerable<SchemaVersion> FindByGuid(RegistryCall call, string text)
    {
        if (!Guid.TryParse(text, out Guid parsed))
        {
            yield break;
        }

        var guid = Uuid.Read(parsed.ToByteArray(bigEndian: true));
        foreach (string context in call.State.ContextNames)
        {
            SchemaVersion? version = call.State.FindContext(SubjectNames.PrefixOf(context))?.Find(guid);
            while (version is not null && !call.MayRead(version.Subject))
            {
                version = version.OlderWithGuid;
            }

            if (version is not null)
            {
                yield return version;
            }
        }
    }
}
