using Compat.Brokers.Configuration;
using Compat.Brokers.Hosting;
using Compat.Operations.Records;
using Compat.Platform.Files;
using Compat.Seeding.Sources;
using Compat.Text.Yaml;

namespace Compat.Seeding.Declarations;

/// <summary>Reads YAML and JSON files, and the topics of the settings, into one set of declarations.</summary>
public static class DeclarationFiles
{
    /// <summary>Reads the files of the kind <see cref="SeedKind.Declarations"/>. A document may refer to one in any of the files.</summary>
    /// <exception cref="SeedException">A file is invalid.</exception>
    public static DeclarationSet Read(IReadOnlyList<SeedFile> files, SeedContext context, CancellationToken cancellation)
    {
        var set = new DeclarationSet();
        foreach (TopicEntry topic in context.Topics)
        {
            set.Add(new DeclaredTopic(topic.Name, SeedConfig.TopicsSetting) { Partitions = topic.Partitions, Replicas = topic.ReplicationFactor, Configs = new(topic.Configs) });
        }

        var gitOps = new GitOpsReader(set, context);
        var resources = new ResourceReader(set, context);
        List<(string Path, Exception Error)> invalidJson = [];
        try
        {
            foreach (SeedFile file in files.Where(file => file.Kind == SeedKind.Declarations))
            {
                cancellation.ThrowIfCancellationRequested();
                try
                {
                    Read(file, gitOps, resources, context);
                }
                catch (Exception e) when (e is FormatException or IOException && Path.GetExtension(file.Path) == ".json")
                {
                    // Another declaration may list it as a file of records.
                    invalidJson.Add((Path.GetFullPath(file.Path), e));
                }
            }

            if (invalidJson.Find(each => !set.Files.ContainsKey(each.Path)) is ({ } path, { } error))
            {
                string entry = DeclaredFile.Default(path).Options.File.Spell(RecordFileOptions.ItemsName, "events");
                throw new SeedException($"{error.Message} (if the file has events, use {entry})", error);
            }

            gitOps.Finish();
            resources.Finish();
        }
        catch (Exception e) when (e is FormatException or IOException)
        {
            throw new SeedException(e.Message, e);
        }

        return set;
    }

    private static void Read(SeedFile file, GitOpsReader gitOps, ResourceReader resources, SeedContext context)
    {
        List<YamlNode> documents = YamlReader.Read(SettingFiles.Read(file.Path, file.Path, file.Open, YamlReader.MaxBytes), file.Path);
        if (documents.Count == 0)
        {
            context.Warn($"{file.Path} is empty");
        }

        foreach (YamlNode document in documents.SelectMany(root => root.Kind == YamlKind.List ? root.Items : [root]))
        {
            if (document.Kind != YamlKind.Map)
            {
                throw document.Error("expected topics: or a resource with apiVersion and kind");
            }

            if (document.Find("apiVersion") is not null || document.Find("kind") is not null)
            {
                resources.Add(document);
            }
            else
            {
                gitOps.Add(document);
            }
        }
    }
}
