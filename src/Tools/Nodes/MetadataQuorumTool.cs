using Compat.Client.Cluster;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Nodes;

/// <summary>kafka-metadata-quorum.</summary>
internal static class MetadataQuorumTool
{
    public static Command Declare() => new(Dialect.Argparse, "Describes the controller quorum, and adds and removes its voters.")
    {
        Options =
        [
            Connection.BootstrapServer().InGroup("bootstrap", required: true),
            Connection.BootstrapController().InGroup("bootstrap", required: true),
            Connection.CommandConfig(),
            Option.Output(),
        ],
        Subcommands =
        [
            new("describe", "Prints the state of the quorum.", QuorumDescription.PrintAsync)
            {
                Options =
                [
                    Option.Flag("status", "print a summary"),
                    Option.Flag("replication", "print the position of each voter and observer"),
                    Option.Flag("human-readable", "with --replication, print ages instead of timestamps"),
                ],
            },
            new("add-controller", "Makes a controller a voter. --command-config names that controller's configuration file.", AddAsync)
            {
                Options = [Option.Flag("dry-run", "print the change without making it")],
            },
            new("remove-controller", "Removes a voter.", RemoveAsync)
            {
                Options =
                [
                    Option.Value("controller-id", "ID", "the voter's node id").Short('i').Integer().Required(),
                    Option.Value("controller-directory-id", "UUID", "the voter's directory id, as describe prints it").Short('d').Required(),
                    Option.Flag("dry-run", "print the change without making it"),
                    Option.Flag("unregister", "also remove the controller's registration"),
                ],
            },
        ],
        HelpExitCode = 0,
        OnFailure = AdminCalls.Report,
    };

    private static async Task<int> AddAsync(ToolRun run)
    {
        AddRaftVoterRequest request = ControllerFile.ReadVoter(run);
        bool isDryRun = run.Arguments.Has("dry-run");
        if (!isDryRun)
        {
            run.Call = "addRaftVoter";
            KafkaClient client = await run.ConnectAsync();
            request.TimeoutMs = client.RequestTimeoutMs;
            AddRaftVoterResponse response = await client.SendAsync(Destination.Controller, client.Request(request), each => MovedLeader(each.ErrorCode));
            ToolException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        }

        List<string> endpoints = request.Listeners.ConvertAll(each => QuorumDescription.Endpoint(each.Name, each.Host, each.Port));
        run.Print(
            $"{(isDryRun ? "DRY RUN of adding" : "Added")} controller {request.VoterId} with directory id {request.VoterDirectoryId} and endpoints: {string.Join(", ", endpoints)}",
            new() { ["id"] = request.VoterId, ["directoryId"] = request.VoterDirectoryId, ["endpoints"] = endpoints, ["dryRun"] = isDryRun });
        return 0;
    }

    private static async Task<int> RemoveAsync(ToolRun run)
    {
        int id = run.Arguments.Int("controller-id")!.Value;
        string text = run.Arguments.Text("controller-directory-id")!;
        if (id < 0 || !Uuid.TryParse(text, out Uuid directory))
        {
            throw new ToolException(id < 0 ? $"Invalid negative --controller-id: {id}" : $"Failed to parse --controller-directory-id: Input string `{text}` "
                + $"decoded as {text.Length * 3 / 4} bytes, which is not equal to the expected 16 bytes of a base64-encoded UUID");
        }

        run.Call = "removeRaftVoter";
        KafkaClient? client = run.Arguments.Has("dry-run") ? null : await run.ConnectAsync();
        if (client is not null)
        {
            var request = new RemoveRaftVoterRequest { ClusterId = null, VoterId = id, VoterDirectoryId = directory };
            RemoveRaftVoterResponse response = await client.SendAsync(Destination.Controller, client.Request(request), each => MovedLeader(each.ErrorCode));
            ToolException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        }

        run.Print(
            $"{(client is null ? "DRY RUN of removing" : "Removed")} KRaft controller {id} with directory id {directory}",
            new() { ["id"] = id, ["directoryId"] = directory, ["dryRun"] = client is null });
        if (run.Arguments.Has("unregister"))
        {
            await (client is null ? Task.CompletedTask : ClusterTool.UnregisterControllerAsync(run, client, id));
            run.Out.WriteLine($"{(client is null ? "DRY RUN of unregistering" : "Unregistered")} KRaft controller {id}");
        }

        return 0;
    }

    /// <summary>Only these errors are retried, because a change that timed out may still take effect.</summary>
    private static ErrorCode MovedLeader(ErrorCode error) => error is ErrorCode.NotController or ErrorCode.NotLeaderOrFollower ? error : ErrorCode.None;
}
