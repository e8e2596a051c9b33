using Compat.Log;
using Compat.Platform.Files;
using Compat.Replication.Quorum;
using Compat.Tools.Features;
using Compat.Tools.Framework;
using Compat.Wire;

namespace Compat.Tools.Storage;

/// <summary>kafka-storage format. It checks all arguments and directories before it writes anything.</summary>
internal sealed class StorageFormatter(ToolRun run, NodeSettings node, IStorage storage)
{
    private readonly ParsedArguments _arguments = run.Arguments;
    private readonly Random _random = run.Context.CreateRandom();

    // An empty id comes from a variable that a script has not set. The broker trims the id when it reads the file.
    private readonly string _clusterId = run.Arguments.Text("cluster-id")!.Trim() is { Length: > 0 } id ? id : throw new FormatException("You must specify the cluster id.");

    public void Format()
    {
        VoterSet voters = InitialVoters();
        var records = new BootstrapRecords(
            _arguments.Text("release-version"),
            _arguments.All("feature"),
            _arguments.All("add-scram"),
            isDynamicQuorum: !node.HasStaticVoters && (!voters.Voters.IsEmpty || _arguments.Has("no-initial-controllers")));
        List<string> empty = [.. node.Directories.Keys.OrderBy(path => node.Directories[path], StringComparer.Ordinal).Where(IsUnformatted)];
        if (empty.Count < node.Directories.Count && !_arguments.Has("ignore-formatted"))
        {
            string name = node.Directories[node.Directories.Keys.First(path => !empty.Contains(path))];
            throw new FormatException($"Log directory {name} is already formatted. Use --ignore-formatted to ignore this directory and format the others.");
        }

        run.Out.WriteLine(empty.Count == 0 ? "All of the log directories are already formatted." : $"Bootstrap metadata: {records}");
        empty.ForEach(path => Write(path, voters, records));
    }

    private VoterSet InitialVoters()
    {
        bool hasVoters = _arguments.Count("standalone", "initial-controllers") > 0;
        string? problem = node.HasStaticVoters && hasVoters
                ? "You cannot specify controller.quorum.voters and format the node with --initial-controllers or --standalone. If you want to use dynamic quorum, "
                + "please remove controller.quorum.voters and specify controller.quorum.bootstrap.servers instead."
            : !node.IsController && _arguments.Has("standalone") ? "You can only use --standalone on a controller."
            : node is { IsController: true, HasStaticVoters: false } && !hasVoters && !_arguments.Has("no-initial-controllers")
                ? "Because controller.quorum.voters is not set on this controller, you must specify one of the following: --standalone, --initial-controllers, or --no-initial-controllers."
            : null;
        return problem is not null ? throw new FormatException(problem)
            : _arguments.Has("standalone") ? new VoterSet(1, [new Voter(node.NodeId, Uuid.Create(_random), [.. node.ControllerEndpoints])])
            : _arguments.Text("initial-controllers") is { } list ? InitialControllers.Parse(list, node.ControllerListener)
            : VoterSet.Empty;
    }

    /// <summary>Throws if the directory belongs to another cluster or node.</summary>
    private bool IsUnformatted(string path)
    {
        string file = Path.Combine(node.Directories[path], MetaProperties.FileName);
        MetaProperties? meta;
        try
        {
            meta = storage.FileExists(path) ? throw new FormatException($"{node.Directories[path]} is not a directory") : MetaProperties.Read(storage, path);
        }
        catch (LogDirectoryException e)
        {
            throw new FormatException(e.Message, e);
        }

        string? problem = meta?.ClusterId is { } cluster && cluster != _clusterId ? $"Invalid cluster.id in: {file}. Expected {_clusterId}, but read {cluster}"
            : meta?.NodeId is { } id && id != node.NodeId
                ? $"Stored node id {id} doesn't match previous node id {node.NodeId} in {file}. If you moved your data, make sure your configured node id matches."
            : null;
        return problem is null ? meta is null : throw new ToolException(problem, "java.lang.RuntimeException");
    }

    private void Write(string path, VoterSet voters, BootstrapRecords records)
    {
        bool hasMetadata = path == node.MetadataDirectory;
        Voter? self = hasMetadata ? voters.Voters.FirstOrDefault(voter => voter.NodeId == node.NodeId) : null;
        string kind = !hasMetadata ? "data" : voters.Voters.IsEmpty ? "metadata" : self is null ? "dynamic metadata" : "dynamic metadata voter";
        run.Out.WriteLine($"Formatting {kind} directory {node.Directories[path]} with metadata.version {FeatureVersions.ReleaseName(records.MetadataLevel)}.");
        storage.CreateDirectoryDurably(path);
        if (hasMetadata && node.IsController)
        {
            BootstrapSnapshot.Write(storage, path, voters, records.Records, run.Time);
        }

        // This file comes last, so that a directory counts as formatted only when it is complete.
        new MetaProperties(_clusterId, node.NodeId, self?.DirectoryId ?? Uuid.Create(_random)).Write(storage, path, run.Time);
    }
}
