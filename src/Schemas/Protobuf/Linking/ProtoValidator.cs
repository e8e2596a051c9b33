using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Linking;

/// <summary>Refuses a linked file that no Protobuf runtime could use.</summary>
internal sealed class ProtoValidator
{
    private readonly FileSet _files;

    private ProtoValidator(FileSet files) => _files = files;

    public static void Check(FileSet files)
    {
        var validator = new ProtoValidator(files);
        var file = files.Main;
        var names = validator.CheckMembers(file);
        foreach (var service in file.Services)
        {
            Unique(names, service.Name, file);
            foreach (var method in service.Methods)
            {
                validator.CheckMessageType(method.Request.Type, method.Request.TypeName, $"The method {Excerpt.Of(method.Name)}");
                validator.CheckMessageType(method.Response.Type, method.Response.TypeName, $"The method {Excerpt.Of(method.Name)}");
            }
        }
    }

    private static void Unique(HashSet<string> names, string name, Declaration owner)
    {
        if (!names.Add(name))
        {
            throw new SchemaException($"{(owner is ProtoFile ? "The file" : owner.FullName)} declares {Excerpt.Of(name)} twice. Rename or remove one.");
        }
    }

    private static void CheckEnum(EnumType type)
    {
        if (type.Values.Count == 0)
        {
            throw new SchemaException($"The enum {type.FullName} has no values. Add one with the number 0.");
        }

        var names = new HashSet<string>();
        foreach (var value in type.Values)
        {
            Unique(names, value.Name, type);
        }
    }

    private static void CheckGroup(Field field, Declaration group)
    {
        if (group.Name == field.Name)
        {
            throw new SchemaException(
                $"The group {Excerpt.Of(field.FullName)} declares a type and a field with the same name. Start its name with a capital letter.");
        }

        if (field.MapEntry != null)
        {
            throw new SchemaException($"The group {Excerpt.Of(group.FullName)} has the option map_entry. Write the field as map<key, value> instead.");
        }
    }

    private static void CheckNumbers(Message message)
    {
        var numbers = new Dictionary<int, Element>();
        foreach (var field in message.AllFields())
        {
            if (!numbers.TryAdd(field.Number, field))
            {
                throw new SchemaException(
                    $"The fields {Excerpt.Of(numbers[field.Number].Name)} and {Excerpt.Of(field.Name)} of {message.FullName} both have the number {field.Number}. Give one of them an unused number.");
            }
        }
    }

    private HashSet<string> CheckMembers(Container container)
    {
        var names = new HashSet<string>();
        foreach (var message in container.Messages)
        {
            Unique(names, message.Name, container);
            CheckMessage(message);
        }

        foreach (var type in container.Enums)
        {
            Unique(names, type.Name, container);
            CheckEnum(type);
        }

        foreach (var extend in container.Extends)
        {
            CheckMessageType(extend.Extended, extend.Name, "An extend block");
        }

        foreach (var field in Linker.DeclaredFields(container))
        {
            Unique(names, field.Name, container);
            if (field is { Kind: FieldKind.Group, Type: { } group })
            {
                CheckGroup(field, group);
                Unique(names, group.Name, container);
            }

            CheckField(field);
        }

        return names;
    }

    private void CheckMessage(Message message)
    {
        CheckMembers(message);
        CheckNumbers(message);

        // A comparison repeats the name for each field of the oneof.
        if (message.Oneofs.Find(static oneof => oneof.Name.Length > Scope.MaxNameLength) is { } named)
        {
            throw new SchemaException($"The name of the oneof {Excerpt.Of(named.Name)} is longer than the limit of {Scope.MaxNameLength} characters. Use a shorter name.");
        }

        if (!message.IsMapEntry && message.Flag("map_entry") == true)
        {
            throw new SchemaException($"{message.FullName} has the option map_entry, but not just a key = 1 and a value = 2. Write the field as map<key, value> instead.");
        }
    }

    private void CheckField(Field field)
    {
        if (field.Number is < 1 or > Field.MaxNumber)
        {
            throw new SchemaException($"The field {Excerpt.Of(field.FullName)} has the number {field.Number}. Use a number from 1 to {Field.MaxNumber}.");
        }

        var typed = field.IsWrittenAsMap ? field.MapEntry!.Value : field;
        if (typed.Kind == FieldKind.Unknown)
        {
            throw UnknownType($"The field {Excerpt.Of(field.FullName)}", typed.TypeName);
        }

        if (field.MapEntry is { } entry && (field.Oneof != null || !field.IsRepeated || entry.Value.MapEntry != null || field.Owner.Scope.Child(field.Name)?.Extension == field))
        {
            throw new SchemaException(
                $"The field {Excerpt.Of(field.FullName)} cannot be a map. A map is a repeated entry outside of oneofs, extensions and other maps. Wrap it in a message.");
        }

        if (field.Kind == FieldKind.Group)
        {
            CheckMessage((Message)field.Type!);
        }
    }

    private void CheckMessageType(Declaration? type, string name, string user)
    {
        if (type is not Message { IsMapEntry: false })
        {
            throw type == null ? UnknownType(user, name) : new SchemaException($"{user} needs a message, but {type.FullName} is {(type is EnumType ? "an enum" : "the entry of a map")}.");
        }
    }

    private SchemaException UnknownType(string user, string name)
    {
        string advice = "Declare it, or import its file and add a reference with that file's name.";
        foreach (var import in (List<Element>)[.. _files.Main.Imports, .. _files.Main.PublicImports])
        {
            if (_files.Find(import.Name) == null)
            {
                advice = $"The import {Excerpt.Of(import.Name)} has no reference. Register that file, and add a reference with its name.";
                break;
            }
        }

        return new SchemaException($"{user} uses the unknown type {Excerpt.Of(name)}. {advice}");
    }
}
