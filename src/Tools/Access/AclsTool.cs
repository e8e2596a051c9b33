using Compat.Client.Cluster;
using Compat.Platform.Network;
using Compat.Tools.Framework;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Tools.Access;

/// <summary>kafka-acls.</summary>
internal static class AclsTool
{
    // Well below the 10,000 records that a controller writes for one request.
    private const int MaxRulesPerRequest = 1_000;

    public static Command Declare() => new(Dialect.Jopt, "Lists, adds and removes access rules.", RunAsync)
    {
        Options =
        [
            Connection.BootstrapServer(),
            Connection.BootstrapController(),
            Connection.CommandConfig(),
            Option.Flag("list", "print the rules of the given resources, or all rules"),
            Option.Flag("add", "add rules"),
            Option.Flag("remove", "remove rules; without a principal, all rules of the resources"),
            Option.Value("topic", "TOPIC", "a topic, or * for all").Repeated(),
            Option.Value("group", "GROUP", "a group, or * for all").Repeated(),
            Option.Value("transactional-id", "ID", "a transactional id, or * for all").Repeated(),
            Option.Value("delegation-token", "ID", "a delegation token, or * for all").Repeated(),
            Option.Value("user-principal", "PRINCIPAL", "a user as the owner of delegation tokens").Repeated(),
            Option.Flag("cluster", "the cluster"),
            Option.Value("resource-pattern-type", "TYPE", "literal or prefixed; --list and --remove also take any, and match for all rules that apply to a name")
                .Default("literal").Suggests("literal", "prefixed", "any", "match"),
            Option.Value("allow-principal", "PRINCIPAL", "a principal to allow, such as User:ann or User:*").Repeated(),
            Option.Value("deny-principal", "PRINCIPAL", "a principal to deny").Repeated(),
            Option.Value("allow-host", "ADDRESS", "the client address for --allow-principal").Repeated().Default("*"),
            Option.Value("deny-host", "ADDRESS", "the client address for --deny-principal").Repeated().Default("*"),
            Option.Value("operation", "NAME", "an operation, such as Read, Write or DescribeConfigs").Repeated().Default("All")
                .Suggests("All", "Read", "Write", "Create", "Delete", "Alter", "Describe", "ClusterAction", "DescribeConfigs", "AlterConfigs", "IdempotentWrite"),
            Option.Flag("producer", "the operations that a producer needs on its topics and transactional ids"),
            Option.Flag("idempotent", "with --producer, also IdempotentWrite on the cluster"),
            Option.Flag("consumer", "the operations that a consumer needs on its topics and groups"),
            Option.OptionalValue("principal", "PRINCIPAL", "with --list, only the rules of this principal").Repeated(),
            Option.Flag("force", "remove without asking"),
            Option.Output(),
            Connection.ZooKeeper(),
            Option.Removed("authorizer", "use --bootstrap-server with a broker's address, such as localhost:9092"),
            Option.Removed("authorizer-properties", "use --bootstrap-server with a broker's address, such as localhost:9092"),
            Option.Removed("zk-tls-config-file", "use --bootstrap-server, and put TLS settings in the file of --command-config"),
        ],
        OnFailure = (run, error) =>
        {
            run.Out.WriteLine($"Error while executing ACL command: {error.Summary()}");
            return 1;
        },
    };

    private static async Task<int> RunAsync(ToolRun run)
    {
        ParsedArguments arguments = run.Arguments;
        Check(arguments);
        if (arguments.Has("list"))
        {
            await ListAsync(run);
            return 0;
        }

        Dictionary<AclResource, List<Acl>> rules = AclSelection.Rules(arguments);
        if (arguments.Has("add") && arguments.Count("allow-principal", "deny-principal") == 0)
        {
            throw new UsageException("You must specify one of: --allow-principal, --deny-principal when trying to add ACLs.");
        }

        KafkaClient client = await run.ConnectAsync();
        if (arguments.Has("add"))
        {
            await AddAsync(run, client, rules);
            return 0;
        }

        foreach ((AclResource resource, List<Acl> entries) in rules)
        {
            await RemoveAsync(run, client, resource, entries);
        }

        return 0;
    }

    private static void Check(ParsedArguments arguments)
    {
        int servers = arguments.Count("bootstrap-server", "bootstrap-controller");
        UsageException.ThrowIf(servers == 2, "Only one of --bootstrap-server or --bootstrap-controller must be specified");
        UsageException.ThrowIf(servers == 0, "One of --bootstrap-server or --bootstrap-controller must be specified");
        UsageException.ThrowIf(arguments.Count("list", "add", "remove") != 1, "Command must include exactly one action: --list, --add, --remove. ");
        arguments.Exclude("list", "producer", "consumer", "allow-host", "allow-principal", "deny-host", "deny-principal");
        arguments.Exclude("producer", "operation", "deny-principal", "deny-host");
        arguments.Exclude("consumer", "operation", "deny-principal", "deny-host");
        UsageException.ThrowIf(arguments.Has("principal") && !arguments.Has("list"), "The --principal option is only available if --list is set");
        UsageException.ThrowIf(arguments.Has("producer") && !arguments.Has("topic"), "With --producer you must specify a --topic");
        UsageException.ThrowIf(arguments.Has("idempotent") && !arguments.Has("producer"), "The --idempotent option is only available if --producer is set");
        UsageException.ThrowIf(
            arguments.Has("consumer") && (arguments.Count("topic", "group") < 2 || (!arguments.Has("producer") && arguments.Count("cluster", "transactional-id") > 0)),
            "With --consumer you must specify a --topic and a --group and no --cluster or --transactional-id option should be specified.");
    }

    private static async Task ListAsync(ToolRun run)
    {
        List<AclResource> filters = AclSelection.Resources(run.Arguments);
        List<Principal> principals = AclSelection.Principals(run.Arguments, "principal");
        KafkaClient client = await run.ConnectAsync();
        List<Acl> found = [];
        foreach (AclResource filter in filters.DefaultIfEmpty(new AclResource((AclResourceType)AclResource.Any, null, AclResource.Any)))
        {
            found.AddRange(await FindAsync(run, client, filter));
        }

        foreach (string? principal in principals.Select(each => each.ToString()).DefaultIfEmpty())
        {
            Heading(principal is null ? "" : $"ACLs for principal `{principal}`\n");
            foreach (IGrouping<string, Acl> resource in found.Distinct().Where(rule => principal is null || rule.Principal == principal)
                .GroupBy(rule => rule.Resource.ToString()).OrderBy(group => group.Key, StringComparer.Ordinal))
            {
                Heading($"Current ACLs for resource `{run.OneLine(resource.Key)}`:\n");
                foreach (Acl rule in resource.OrderBy(rule => rule.ToString(), StringComparer.Ordinal))
                {
                    run.Print($"\t{run.OneLine(rule.ToString())}", rule.ToJson());
                }

                Heading("\n");
            }
        }

        void Heading(string text) => run.Out.Print(run.IsJson ? "" : text);
    }

    // A broker scans all its rules for each request, so a request per resource would take quadratic time.
    private static async Task AddAsync(ToolRun run, KafkaClient client, Dictionary<AclResource, List<Acl>> wanted)
    {
        List<Acl> found = [];
        foreach (IGrouping<AclResource, AclResource> kind in wanted.Keys.GroupBy(resource => resource with { Name = null }))
        {
            AclResource filter = kind.Count() == 1 ? kind.First() : kind.Key;
            found.AddRange(await FindAsync(run, client, filter));
        }

        ILookup<AclResource, Acl> stored = found.ToLookup(rule => rule.Resource);
        List<Acl> missing = [];
        foreach ((AclResource resource, List<Acl> rules) in wanted)
        {
            foreach (Acl existing in stored[resource])
            {
                if (rules.Remove(existing))
                {
                    run.Out.WriteLine($"Acl (pattern={resource}, entry={existing}) already exists.");
                }
            }

            // A resource's rules share one request, so that a failed request cannot separate its Allow and Deny rules.
            if (missing.Count > 0 && missing.Count + rules.Count > MaxRulesPerRequest)
            {
                await CreateAsync(run, client, missing);
                missing.Clear();
            }

            if (rules.Count > 0)
            {
                run.Out.WriteLine($"Adding ACLs for resource `{resource}`: \n {Lines(rules)}\n");
                missing.AddRange(rules);
            }
        }

        if (missing.Count > 0)
        {
            await CreateAsync(run, client, missing);
        }
    }

    private static async Task CreateAsync(ToolRun run, KafkaClient client, List<Acl> rules)
    {
        var request = new CreateAclsRequest();
        rules.ForEach(rule => request.Creations.Add(new()
        {
            ResourceType = (sbyte)rule.Resource.Type,
            ResourceName = rule.Resource.Name!,
            ResourcePatternType = rule.Resource.PatternType,
            Principal = rule.Principal,
            Host = rule.Host,
            Operation = rule.Operation,
            PermissionType = rule.Permission,
        }));
        run.Call = "createAcls";
        CreateAclsResponse response = await client.SendAsync(Destination.Controller, request);
        foreach ((Acl rule, ErrorCode error) in rules.Zip(response.Results.Select(result => result.ErrorCode)))
        {
            if (error == ErrorCode.None)
            {
                run.Print(text: null, rule.ToJson());
            }
        }

        response.Results.ForEach(result => ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage));
    }

    private static async Task RemoveAsync(ToolRun run, KafkaClient client, AclResource resource, List<Acl> rules)
    {
        if (!run.Arguments.Has("force"))
        {
            run.Out.WriteLine(rules.Count == 0
                ? $"Are you sure you want to delete all ACLs for resource filter `{resource}`? (y/n)"
                : $"Are you sure you want to remove ACLs: \n {Lines(rules)} \n from resource filter `{resource}`? (y/n)");
            string? answer = run.Context.InputIsTerminal ? await run.ReadLineAsync() : throw new ToolException("The question needs a terminal. Add --force to remove without it.");
            if (answer is not ("y" or "Y"))
            {
                return;
            }
        }

        var request = new DeleteAclsRequest();
        request.Filters.AddRange(rules.DefaultIfEmpty().Select(rule => new DeleteAclsRequest.DeleteAclsFilter
        {
            ResourceTypeFilter = (sbyte)resource.Type,
            ResourceNameFilter = resource.Name,
            PatternTypeFilter = resource.PatternType,
            PrincipalFilter = rule?.Principal,
            HostFilter = rule?.Host,
            Operation = rule?.Operation ?? AclResource.Any,
            PermissionType = rule?.Permission ?? AclResource.Any,
        }));
        run.Call = "deleteAcls";
        foreach (DeleteAclsResponse.DeleteAclsFilterResult result in (await client.SendAsync(Destination.Controller, request)).FilterResults)
        {
            ToolException.ThrowIfError(result.ErrorCode, result.ErrorMessage);
            foreach (DeleteAclsResponse.DeleteAclsMatchingAcl match in result.MatchingAcls)
            {
                ToolException.ThrowIfError(match.ErrorCode, match.ErrorMessage);
                var removed = new Acl(new((AclResourceType)match.ResourceType, match.ResourceName, match.PatternType), match.Principal, match.Host, match.Operation, match.PermissionType);
                run.Print(text: null, removed.ToJson());
            }
        }
    }

    private static async Task<IEnumerable<Acl>> FindAsync(ToolRun run, KafkaClient client, AclResource filter)
    {
        run.Call = "describeAcls";
        DescribeAclsResponse response = await client.SendAsync(Destination.Any, new DescribeAclsRequest
        {
            ResourceTypeFilter = (sbyte)filter.Type,
            ResourceNameFilter = filter.Name,
            PatternTypeFilter = filter.PatternType,
            PrincipalFilter = null,
            HostFilter = null,
            Operation = AclResource.Any,
            PermissionType = AclResource.Any,
        });
        ToolException.ThrowIfError(response.ErrorCode, response.ErrorMessage);
        return from resource in response.Resources
               from rule in resource.Acls
               select new Acl(new((AclResourceType)resource.ResourceType, resource.ResourceName, resource.PatternType), rule.Principal, rule.Host, rule.Operation, rule.PermissionType);
    }

    private static string Lines(List<Acl> rules) => string.Join('\n', rules.Select(rule => $"\t{rule}").Sorted());
}
