using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Linking;

/// <summary>A file that is linked with its references and with the built-in files.</summary>
internal sealed class FileSet
{
    private readonly Dictionary<string, ProtoFile> _references = [];

    // Built-in messages are shared between schemas, so a message cannot hold its extensions.
    private Dictionary<Message, FieldIndex>? _extended;

    public FileSet(ProtoFile main, List<ProtoFile> references)
    {
        Main = main;
        foreach (var reference in references)
        {
            _references[reference.Name] = reference;
        }

        Linker.Link([.. references, main], Root);
    }

    public ProtoFile Main { get; }

    /// <summary>Finds the type of an Any that these files do not declare, by its URL. Only a registry's client sets it.</summary>
    public Func<string, Message?>? FindRegistered { get; set; }

    public Scope Root { get; } = new(BuiltInFiles.FindPackage);

    /// <summary>The file whose messages records contain. A file with nothing but one public import stands for the imported file.</summary>
    public ProtoFile Effective =>
        Main is { Messages: [], Enums: [], Imports: [], Services: [], Extends: [], PublicImports: [var only] } ? Find(only.Name) ?? Main : Main;

    /// <summary>The file that an import names.</summary>
    public ProtoFile? Find(string name) => _references.TryGetValue(name, out var file) ? file : BuiltInFiles.FindFile(name);

    /// <summary>The fields of a message. Confluent's tools leave out extensions, so the underlying form has none.</summary>
    public FieldIndex FieldsOf(Message type, ValueForm form)
    {
        if (form == ValueForm.Underlying)
        {
            return type.Index;
        }

        _extended ??= IndexExtensions();
        return _extended.GetValueOrDefault(type) ?? type.Index;
    }

    private Dictionary<Message, FieldIndex> IndexExtensions()
    {
        Dictionary<Message, FieldIndex> extended = [];
        Stack<Container> containers = new(_references.Values.Append(Main));
        while (containers.TryPop(out Container? container))
        {
            container.Messages.ForEach(containers.Push);
            foreach (var extend in container.Extends)
            {
                if (extend.Extended is Message type)
                {
                    FieldIndex index = extended.GetValueOrDefault(type) ?? new FieldIndex(type);
                    extended[type] = index;
                    extend.Fields.ForEach(index.AddExtension);
                }
            }
        }

        return extended;
    }
}
