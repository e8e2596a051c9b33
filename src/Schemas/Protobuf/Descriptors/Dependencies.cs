using Compat.Schemas.Protobuf.Linking;
using Compat.Schemas.Protobuf.Model;

namespace Compat.Schemas.Protobuf.Descriptors;

/// <summary>The imports that a runtime needs to load a file: those that exist, and those that the text forgot.</summary>
internal sealed class Dependencies
{
    private readonly FileSet _files;
    private readonly HashSet<Element> _listed = [], _public = [], _visible = [];

    public Dependencies(FileSet files)
    {
        _files = files;
        _visible.Add(files.Main);
        foreach (var import in files.Main.Imports)
        {
            Add(files.Find(import.Name));
        }

        foreach (var import in files.Main.PublicImports)
        {
            if (files.Find(import.Name) is { } file)
            {
                Add(file);
                _public.Add(file);
            }
        }

        UseTypesOf(files.Main);
        foreach (var service in files.Main.Services)
        {
            foreach (var method in service.Methods)
            {
                Use(method.Request.Type);
                Use(method.Response.Type);
            }
        }
    }

    public List<ProtoFile> Files { get; } = [];

    public bool IsPublic(ProtoFile file) => _public.Contains(file);

    private void Add(ProtoFile? file)
    {
        if (file == null || !_listed.Add(file))
        {
            return;
        }

        Files.Add(file);
        List<ProtoFile> reached = _visible.Add(file) ? [file] : [];
        for (int i = 0; i < reached.Count; i++)
        {
            foreach (var import in reached[i].PublicImports)
            {
                if (_files.Find(import.Name) is { } exported && _visible.Add(exported))
                {
                    reached.Add(exported);
                }
            }
        }
    }

    private void UseTypesOf(Container container)
    {
        foreach (var message in container.Messages)
        {
            UseTypesOf(message);
        }

        foreach (var extend in container.Extends)
        {
            Use(extend.Extended);
        }

        foreach (var field in Linker.DeclaredFields(container))
        {
            if (field.IsWrittenAsMap || field.Kind == FieldKind.Group)
            {
                UseTypesOf((Message)field.Type!);
            }
            else
            {
                Use(field.Type);
            }
        }
    }

    private void Use(Declaration? type)
    {
        if (type != null && !_visible.Contains(type.File))
        {
            Add(_files.Find(type.File.Name));
        }
    }
}
