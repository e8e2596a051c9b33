namespace Compat.Schemas.Registry.Decisions;

/// <summary>Which versions or subjects a list has.</summary>
public enum Deleted
{
    /// <summary>Only live ones.</summary>
    Excluded,

    /// <summary>Live and soft-deleted ones.</summary>
    Included,

    /// <summary>Only soft-deleted ones.</summary>
    Only,
}

/// <summary>A part of a list.</summary>
/// <param name="offset">The items to skip.</param>
/// <param name="limit">The most items. Below 1 it means all.</param>
public sealed class Page(int offset, int limit)
{
    internal List<T> Of<T>(IEnumerable<T> items, int maxItems = int.MaxValue)
    {
        List<T> page = [];
        int skipped = 0, wanted = limit > 0 ? Math.Min(limit, maxItems) : maxItems;
        foreach (T item in items)
        {
            if (skipped++ >= offset)
            {
                page.Add(item);
            }

            if (page.Count == wanted)
            {
                break;
            }
        }

        return page;
    }
}

/// <summary>The lists of the API. They leave out what the caller may not read.</summary>
public static class Listings
{
    /// <summary>The subjects with a prefix, which may begin with a context or with <see cref="SubjectNames.AnyContext"/>.</summary>
    public static List<string> ListSubjects(this RegistryCall call, string prefix, Deleted deleted, Page page) =>
        page.Of(Subjects(call, prefix).Where(subject => Admits(deleted, subject.LiveCount == 0)).Select(subject => subject.Name));

    /// <summary>The numbers of a subject's versions. With <paramref name="deletedAsNegative"/> it has all, and the soft-deleted ones are negative.</summary>
    public static List<int> ListVersions(this RegistryCall call, string name, Deleted deleted, bool deletedAsNegative, Page page)
    {
        name = call.Target(name, RegistryRight.Read);
        Subject subject = call.Exists(name, deleted != Deleted.Excluded) ? call.State.FindSubject(name)! : throw Errors.SubjectNotFound(name);
        List<int> numbers = [];
        foreach (SchemaVersion version in page.Of(subject.Versions.Where(version => deletedAsNegative || Admits(deleted, version.IsDeleted))))
        {
            numbers.Add(deletedAsNegative && version.IsDeleted ? -version.Number : version.Number);
        }

        return numbers;
    }

    /// <summary>The versions of the subjects with a prefix.</summary>
    /// <param name="call">The request's run.</param>
    /// <param name="prefix">As for <see cref="ListSubjects"/>.</param>
    /// <param name="deleted">Whether soft-deleted versions count.</param>
    /// <param name="latestOnly">Whether to take only the highest version of each subject.</param>
    /// <param name="withAliases">Whether to add the subjects that aliases with the prefix lead to, and to name those aliases.</param>
    /// <param name="ruleType">If not empty, only schemas with a rule of this type count.</param>
    /// <param name="page">The part of the list.</param>
    public static List<FoundSchema> ListSchemas(this RegistryCall call, string prefix, Deleted deleted, bool latestOnly, bool withAliases, string ruleType, Page page)
    {
        Dictionary<string, List<string>> aliases = withAliases ? Aliases(call, prefix) : [];
        IEnumerable<Subject> subjects = Subjects(call, prefix);
        if (aliases.Count > 0)
        {
            subjects = subjects.Union(aliases.Keys.Select(name => call.State.FindSubject(name)!)).OrderBy(subject => subject.Name, StringComparer.Ordinal);
        }

        bool Counts(SchemaVersion version) => Admits(deleted, version.IsDeleted);
        IEnumerable<SchemaVersion> versions = subjects
            .SelectMany(subject => !latestOnly ? subject.Versions.Where(Counts) : subject.FindLast(Counts) is { } latest ? [latest] : [])
            .Where(version => ruleType == "" || version.Content.RuleSet?.HasRuleOfType(ruleType) == true);
        return page.Of(versions, RegistryLimits.MaxSchemasInPage).ConvertAll(version => new FoundSchema(version) { Aliases = aliases.GetValueOrDefault(version.Subject) });
    }

    /// <summary>For each subject that has an id, the version that was last written with it. The hint is that of <see cref="Queries.GetById"/>.</summary>
    public static List<FoundSchema> ListUsesOfId(this RegistryCall call, int id, string hint, Deleted deleted, Page page)
    {
        SortedDictionary<string, SchemaVersion> uses = new(StringComparer.Ordinal);
        SchemaContext context = call.State.FindSubject(Queries.FindById(call, id, hint).Subject)!.Context;
        for (SchemaVersion? version = context.Find(id); version is not null; version = version.OlderWithId)
        {
            if (Admits(deleted, version.IsDeleted) && call.MayRead(version.Subject))
            {
                uses.TryAdd(version.Subject, version);
            }
        }

        return page.Of(uses.Values).ConvertAll(version => new FoundSchema(version));
    }

    /// <summary>The ids of the schemas that refer to a version, sorted by context and id.</summary>
    public static List<int> ListReferrers(this RegistryCall call, string name, int number, Deleted deleted, Page page)
    {
        // Ids are never negative, so that ten digits sort like the numbers.
        SortedDictionary<string, SchemaVersion> referrers = new(StringComparer.Ordinal);
        foreach (SchemaVersion referrer in call.State.ReferrersOf(Queries.FindVersion(call, name, number, includeDeleted: true)))
        {
            if (Admits(deleted, referrer.IsDeleted) && call.MayRead(referrer.Subject))
            {
                referrers.TryAdd($"{SubjectNames.NameOfContext(SubjectNames.ContextOf(referrer.Subject))} {referrer.Id:D10}", referrer);
            }
        }

        List<int> ids = [];
        page.Of(referrers.Values, RegistryLimits.MaxSchemasInPage).ForEach(referrer => ids.Add(referrer.Id));
        return ids;
    }

    /// <summary>The names of the contexts that begin with a prefix.</summary>
    public static List<string> ListContexts(this RegistryCall call, string prefix, Page page)
    {
        call.Demand(RegistryRight.Read, null);
        return page.Of(call.State.ContextNames.Where(name => name.StartsWith(prefix, StringComparison.Ordinal)));
    }

    private static bool Admits(Deleted deleted, bool isDeleted) => deleted == Deleted.Included || isDeleted == (deleted == Deleted.Only);

    private static IEnumerable<Subject> Subjects(RegistryCall call, string prefix) =>
        call.State.SubjectsFrom(CommonStart(prefix)).Where(subject => HasPrefix(subject.Name, prefix) && call.MayRead(subject.Name));

    /// <summary>What all names with a prefix begin with. The prefix may end inside a context's name, and <c>:.</c> includes the default context.</summary>
    private static string CommonStart(string prefix) =>
        prefix == ":." || prefix.StartsWith(SubjectNames.AnyContext, StringComparison.Ordinal) ? "" : prefix.StartsWith(":.:", StringComparison.Ordinal) ? prefix[3..] : prefix;

    private static bool HasPrefix(string name, string prefix) => prefix.StartsWith(SubjectNames.AnyContext, StringComparison.Ordinal)
        ? SubjectNames.WithoutContext(name).AsSpan().StartsWith(prefix.AsSpan(SubjectNames.AnyContext.Length), StringComparison.Ordinal)
        : prefix == ":." || (CommonStart(prefix) is var start && name.StartsWith(start, StringComparison.Ordinal) && SubjectNames.IsQualified(name) == SubjectNames.IsQualified(start));

    /// <summary>The existing subjects that aliases with a prefix lead to, with those aliases.</summary>
    private static Dictionary<string, List<string>> Aliases(RegistryCall call, string prefix)
    {
        Dictionary<string, List<string>> aliases = [];
        foreach (string name in call.State.Configs.Keys.Where(name => call.Unalias(name) != name && HasPrefix(name, prefix)).Order(StringComparer.Ordinal))
        {
            string target = call.Unalias(name);
            if (call.Exists(target, includeDeleted: true) && call.MayRead(name) && call.MayRead(target))
            {
                (aliases.GetValueOrDefault(target) ?? (aliases[target] = [])).Add(name);
            }
        }

        return aliases;
    }
}
