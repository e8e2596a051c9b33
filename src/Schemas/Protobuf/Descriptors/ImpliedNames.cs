using Compat.Schemas.Protobuf.Linking;
using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Descriptors;

/// <summary>The names that protoc gives to what a text only implies: the entry of a map, and the oneof of an optional field.</summary>
internal sealed class ImpliedNames
{
    private readonly Dictionary<Container, HashSet<string>> _taken = [];
    private readonly Dictionary<Field, string> _entries = [];

    public string EntryOf(Field map)
    {
        if (!_entries.TryGetValue(map, out string? name))
        {
            name = Claim(map.Owner, Field.CamelCase("_" + map.Name) + "Entry");
            _entries.Add(map, name);
        }

        return name;
    }

    public string NewOneofFor(Field optional) => Claim(optional.Owner, optional.Name.StartsWith('_') ? optional.Name : "_" + optional.Name);

    private string Claim(Container owner, string wanted)
    {
        if (!_taken.TryGetValue(owner, out HashSet<string>? taken))
        {
            List<Field> fields = Linker.DeclaredFields(owner);
            IEnumerable<Declaration> groups = fields.Where(field => field.Kind == FieldKind.Group).Select(field => field.Type!);
            Element[] members = [.. owner.Messages, .. owner.Enums, .. fields, .. groups, .. (owner as Message)?.Oneofs ?? []];
            taken = [.. members.Select(member => member.Name)];
            _taken.Add(owner, taken);
        }

        // protoc keeps adding an X. A number keeps the names short if thousands collide.
        string name = taken.Contains(wanted) || char.IsAsciiDigit(wanted[0]) ? "X" + wanted : wanted;
        while (!taken.Add(name))
        {
            name = $"X{taken.Count}{name}";
        }

        return name;
    }
}
