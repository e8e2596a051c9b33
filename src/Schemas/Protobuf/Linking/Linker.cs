using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Linking;

/// <summary>Gives declarations their full names, and fields their types. It leaves unknown types to <see cref="ProtoValidator"/>.</summary>
internal static class Linker
{
    /// <summary>Links files with each other. If two declare the same name, the later one wins.</summary>
    public static void Link(List<ProtoFile> files, Scope root)
    {
        foreach (var file in files)
        {
            file.File = file;
            file.Scope = root;
            foreach (string part in file.Package.Split('.', StringSplitOptions.RemoveEmptyEntries))
            {
                file.Scope = file.Scope.Open(part);
            }

            DeclareMembers(file);
        }

        foreach (var file in files)
        {
            Resolve(file);
            foreach (var service in file.Services)
            {
                foreach (var method in service.Methods)
                {
                    method.Request.Type = file.Scope.FindType(method.Request.TypeName);
                    method.Response.Type = file.Scope.FindType(method.Response.TypeName);
                }
            }
        }
    }

    /// <summary>The fields that a container declares, including its extensions of other messages.</summary>
    public static List<Field> DeclaredFields(Container container)
    {
        var fields = (container as Message)?.AllFields() ?? [];
        if (container.Extends.Count > 0)
        {
            fields = [.. fields];
            foreach (var extend in container.Extends)
            {
                fields.AddRange(extend.Fields);
            }
        }

        return fields;
    }

    private static void Declare(Declaration type, Container parent)
    {
        type.File = parent.File;
        type.Scope = parent.Scope.Open(type.Name);
        type.Scope.Type = type;
        if (type is Message message)
        {
            message.IsMapEntry = message.Flag("map_entry") == true && message is { Oneofs: [], Messages: [], Enums: [], Extends: [] }
                && message.Fields is [{ Name: "key" }, { Name: "value" }] or [{ Name: "value" }, { Name: "key" }]
                && message.Key is { Number: 1, IsRepeated: false } && message.Key.Kind.IsMapKey()
                && message.Value is { Number: 2, IsRepeated: false, Kind: not FieldKind.Group };
            DeclareMembers(message);
        }
    }

    private static void DeclareMembers(Container container)
    {
        foreach (var message in container.Messages)
        {
            Declare(message, container);
        }

        foreach (var type in container.Enums)
        {
            Declare(type, container);
        }

        foreach (var field in DeclaredFields(container))
        {
            field.Owner = container;
            if (field.Kind == FieldKind.Group)
            {
                Declare(field.Type!, container);
            }
            else if (field.MapEntry is { } entry)
            {
                // The entry has no name of its own, so nothing can refer to it.
                entry.File = container.File;
                entry.Scope = container.Scope;
                entry.Key.Owner = entry.Value.Owner = entry;
            }
        }

        foreach (var extend in container.Extends)
        {
            foreach (var field in extend.Fields)
            {
                field.IsExtension = true;
                container.Scope.Open(field.Name).Extension = field;
            }
        }
    }

    private static void Resolve(Container container)
    {
        foreach (var message in container.Messages)
        {
            Resolve(message);
        }

        foreach (var extend in container.Extends)
        {
            extend.Extended = container.Scope.FindType(extend.Name);
        }

        foreach (var field in DeclaredFields(container))
        {
            if (field.Type is Message groupOrEntry)
            {
                Resolve(groupOrEntry);
            }
            else if (field.Kind == FieldKind.Unknown && container.Scope.FindType(field.TypeName) is { } type)
            {
                field.Type = type;
                field.Kind = type is EnumType ? FieldKind.Enum : FieldKind.Message;
            }
        }
    }
}
