using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Printing;

/// <summary>Regroups the blocks and statements of a message for the normalized text.</summary>
internal static class Normalization
{
    /// <summary>The oneofs that have fields, ordered by their lowest field number.</summary>
    public static List<FieldBlock> Oneofs(Message message)
    {
        var ordered = new List<FieldBlock>();
        if (message.Oneofs.Count > 0)
        {
            var seen = new HashSet<Element>();
            foreach (Field field in Element.Sorted(message.AllFields()))
            {
                if (field.Oneof != null && seen.Add(field.Oneof))
                {
                    ordered.Add(field.Oneof);
                }
            }
        }

        return ordered;
    }

    /// <summary>One block for each extended message.</summary>
    public static List<FieldBlock> Extends(Container container)
    {
        var merged = new List<FieldBlock>();
        var byName = new Dictionary<string, Element>();
        foreach (var extend in container.Extends)
        {
            var block = new FieldBlock { Name = extend.Extended == null ? extend.Name : "." + extend.Extended.FullName };
            if (byName.TryAdd(block.Name, block))
            {
                merged.Add(block);
            }

            ((FieldBlock)byName[block.Name]).Fields.AddRange(extend.Fields);
        }

        return merged.FindAll(static block => block.Fields.Count > 0);
    }

    /// <summary>One statement for each range or name, with normalized options: numbers first, then names.</summary>
    public static List<RangeList> Ranges(List<RangeList> lists, Scope scope)
    {
        var single = new List<RangeList>();
        foreach (var list in lists)
        {
            var options = NormalOptions.Of(list.Options, scope);
            foreach (var range in list.Ranges)
            {
                single.Add(new RangeList { Number = range.Number, Name = range.Name, Ranges = { range } });
                single[^1].SetOptions(options);
            }
        }

        return Element.SortedList(single);
    }
}
