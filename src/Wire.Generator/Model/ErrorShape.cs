namespace Compat.Wire.Generator.Model;

/// <summary>A response list that has one entry for each element of a request list.</summary>
/// <param name="Target">The response list.</param>
/// <param name="Path">The request list, preceded by the lists that contain it.</param>
/// <param name="Entry">The content of an entry.</param>
internal sealed record MirroredList(FieldSchema Target, IReadOnlyList<FieldSchema> Path, ErrorShape Entry)
{
    public FieldSchema Source => Path[Path.Count - 1];
}

/// <summary>What one level of an error response takes from the matching level of the request.</summary>
/// <param name="Fields">The fields of the response or entry.</param>
/// <param name="Copies">The fields that repeat a request field. The source is null if the request's element is itself the value.</param>
/// <param name="Lists">The lists that mirror request lists.</param>
internal sealed record ErrorShape(
    EquatableArray<FieldSchema> Fields, IReadOnlyList<(FieldSchema Target, FieldSchema? Source)> Copies, IReadOnlyList<MirroredList> Lists)
{
    // Fields of these domain types identify an entry, so a request and its response are matched by them.
    private static readonly string[] IdentityTypes = ["TopicName", "TopicId", "PartitionIndex", "GroupId", "TransactionalId"];

    /// <summary>The error code of this level, or null if it has none.</summary>
    public FieldSchema? Error => Fields.FirstOrDefault(each => each.IsErrorCode);

    private bool CarriesError => Error is not null || Lists.Any(list => list.Entry.CarriesError);

    /// <summary>Matches the response of a page with its request.</summary>
    /// <param name="page">A page with an API.</param>
    /// <param name="unknown">Receives the response fields whose <c>from</c> mark names no suitable request field.</param>
    public static ErrorShape Of(PageSchema page, List<FieldSchema> unknown) =>
        new Matcher(page.Request, page.Response, unknown).Match(page.Response.Fields, page.Request.Fields, (_, _) => false);

    private static bool IsSameIdentity(FieldSchema target, FieldSchema source) =>
        target.TypeName == source.TypeName && IdentityTypes.Contains(target.TypeName);

    private sealed class Matcher(MessageSchema request, MessageSchema response, List<FieldSchema> unknown)
    {
        public ErrorShape Match(EquatableArray<FieldSchema> targets, EquatableArray<FieldSchema> sources, Func<FieldSchema, FieldSchema, bool> repeats)
        {
            List<(FieldSchema, FieldSchema?)> copies = [];
            List<MirroredList> lists = [];
            foreach (FieldSchema target in targets)
            {
                string? from = target.ErrorMarks.From;
                if (target is { IsArray: true, Type: FieldType.Struct })
                {
                    lists.AddRange(from is null ? ByIdentity(target, sources) : from.Split(',').SelectMany(path => ByPath(target, sources, path)));
                }
                else if (sources.FirstOrDefault(source => !source.IsArray && !target.IsArray && (from is null ? repeats(target, source) : source.Name == from)) is { } found)
                {
                    copies.Add((target, found));
                }
                else if (from is not null)
                {
                    unknown.Add(target);
                }
            }

            return new ErrorShape(targets, copies, lists);
        }

        private IEnumerable<MirroredList> ByIdentity(FieldSchema target, EquatableArray<FieldSchema> sources) =>
            from source in sources
            where source.IsArray && !source.ErrorMarks.IsSecondary
            let list = new MirroredList(target, [source], MatchEntry(target, source, IsSameIdentity))
            where list.Entry.Copies.Count > 0 && list.Entry.CarriesError
            select list;

        private IEnumerable<MirroredList> ByPath(FieldSchema target, EquatableArray<FieldSchema> sources, string names)
        {
            List<FieldSchema> path = [];
            foreach (string name in names.Split('.'))
            {
                if (sources.FirstOrDefault(source => source.IsArray && source.Name == name) is not { } list)
                {
                    unknown.Add(target);
                    return [];
                }

                path.Add(list);
                sources = request.StructOf(list)?.Fields ?? default;
            }

            // Equal names count only in a marked list. Elsewhere they can differ in meaning, like the two Timestamps of ListOffsets.
            ErrorShape entry = MatchEntry(
                target, path[path.Count - 1], (field, source) => IsSameIdentity(field, source) || (field.Name, field.Type) == (source.Name, source.Type));
            return [new MirroredList(target, path, entry)];
        }

        private ErrorShape MatchEntry(FieldSchema target, FieldSchema source, Func<FieldSchema, FieldSchema, bool> repeats)
        {
            EquatableArray<FieldSchema> fields = response.StructOf(target)!.Fields;
            if (request.StructOf(source) is { } element)
            {
                return Match(fields, element.Fields, repeats);
            }

            FieldSchema? key = fields.FirstOrDefault(field => !field.IsArray
                && (target.ErrorMarks.From is null ? IsSameIdentity(field, source) : field.TypeName == source.TypeName));
            return new ErrorShape(fields, key is null ? [] : [(key, null)], []);
        }
    }
}
