using Compat.Text.Yaml;
using Compat.Wire;
using static Compat.Wire.AclOperation;
using static Compat.Wire.AclResourceType;

namespace Compat.Seeding.Declarations;

/// <summary>Turns the services, users and custom ACLs of one state file into the ACLs that kafka-gitops makes of them.</summary>
internal sealed class GitOpsAcls(DeclarationSet set, YamlNode? settings)
{
    private readonly bool _describes = IsOn(settings?.Find("services")?.Allow("acls").Find("acls")?.Allow("describeTopicEnabled").Find("describeTopicEnabled"));
    private readonly bool _isCloud = IsOn(settings?.Find("ccloud")?.Allow("enabled").Find("enabled"));
    private readonly Dictionary<string, string> _services = [];
    private readonly Dictionary<string, string> _users = [];

    public void ReadServices(YamlNode services)
    {
        foreach (YamlNode key in services.Keys)
        {
            YamlNode service = services.ValueOf(key).Allow("type", "principal", "produces", "consumes", "group-id", "application-id", "storage-topics", "connectors");
            int type = (service.Find("type") ?? throw key.Error($"the service {key} has no type")).Choose("service type", "application", "kafka-connect", "kafka-streams");
            var grants = new Grants(set, key, _services[key.Text] = PrincipalOf(key, service));
            set.Principals.Add(_services[key.Text]);
            string group = (service.Find("application-id") ?? service.Find("group-id") ?? key).Text;
            ReadTopics(grants, service, group);
            if (type == 1)
            {
                ReadConnect(grants, service, key.Text, group);
            }
            else if (type == 2)
            {
                grants.Add(Topic, group, isPrefix: true, Read, Write, Describe, Delete, Create, Alter, AlterConfigs, DescribeConfigs);
                grants.Add(Group, group, isPrefix: false, Read, Describe, Delete);
                grants.Add(Cluster, "", isPrefix: false, DescribeConfigs);
            }
        }
    }

    public void ReadUsers(YamlNode users)
    {
        foreach (YamlNode key in users.Keys)
        {
            YamlNode user = users.ValueOf(key).Allow("principal", "roles");
            var grants = new Grants(set, key, _users[key.Text] = PrincipalOf(key, user));
            set.Principals.Add(_users[key.Text]);
            foreach (YamlNode role in user.Find("roles")?.Items ?? [])
            {
                switch (role.Choose("role", "reader", "writer", "operator"))
                {
                    case 0:
                        grants.Add(Topic, "*", isPrefix: false, Read);
                        grants.Add(Group, "*", isPrefix: false, Read);
                        break;
                    case 1:
                        grants.Add(Topic, "*", isPrefix: false, Write);
                        break;
                    default:
                        grants.Add(Cluster, "", isPrefix: false, Describe);
                        grants.Add(Topic, "*", isPrefix: false, Describe, DescribeConfigs);
                        grants.Add(Group, "*", isPrefix: false, Read, Describe);
                        break;
                }
            }
        }
    }

    public void ReadCustom(YamlNode? owners, bool isOfUsers)
    {
        foreach (YamlNode owner in owners?.Keys ?? [])
        {
            YamlNode acls = owners!.ValueOf(owner);
            foreach (YamlNode key in acls.Keys)
            {
                YamlNode acl = acls.ValueOf(key).Allow("name", "type", "pattern", "host", "principal", "operation", "permission");
                AclResourceType type = AclFields.Type(acl.Require("type"));
                string principal = acl.Find("principal") is { } own ? Checked(own)
                    : (isOfUsers ? _users : _services).GetValueOrDefault(owner.Text)
                    ?? throw key.Error($"the ACL has no principal, and {owner} is not among the {(isOfUsers ? "users" : "services")}");
                set.Add(AclFields.Create(
                    key, principal, AclFields.Operation(acl.Require("operation")), type, AclFields.Name(acl, type),
                    AclFields.IsPrefix(acl.Find("pattern")), AclFields.IsDenial(acl.Find("permission")), acl.Find("host")?.Text));
            }
        }
    }

    private static bool IsOn(YamlNode? node) => node?.Choose("value", "true", "yes", "on", "false", "no", "off") < 3;

    private static string Checked(YamlNode principal) =>
        principal.Text.Contains(':', StringComparison.Ordinal) ? principal.Text : throw principal.Error($"the principal {principal} has no type; write User: before the name");

    /// <summary>Confluent Cloud assigns the principals, so its files have none.</summary>
    private string PrincipalOf(YamlNode key, YamlNode owner) =>
        owner.Find("principal") is { } principal ? Checked(principal) : _isCloud ? $"User:{key.Text}" : throw key.Error($"{key} has no principal; add principal: User:NAME");

    private void ReadConnect(Grants grants, YamlNode service, string name, string group)
    {
        YamlNode? storage = service.Find("storage-topics")?.Allow("config", "offset", "status");
        grants.Add(Topic, storage?.Find("config")?.Text ?? $"connect-configs-{name}", isPrefix: false, Read, Write);
        grants.Add(Topic, storage?.Find("offset")?.Text ?? $"connect-offsets-{name}", isPrefix: false, Read, Write);
        grants.Add(Topic, storage?.Find("status")?.Text ?? $"connect-status-{name}", isPrefix: false, Read, Write);
        grants.Add(Group, group, isPrefix: false, Read);
        YamlNode? connectors = service.Find("connectors");
        foreach (YamlNode key in connectors?.Keys ?? [])
        {
            ReadTopics(grants, connectors!.ValueOf(key).Allow("produces", "consumes"), $"connect-{key.Text}");
        }
    }

    private void ReadTopics(Grants grants, YamlNode client, string group)
    {
        foreach (YamlNode topic in client.Find("produces")?.Items ?? [])
        {
            grants.Add(Topic, topic.Text, isPrefix: false, Write, _describes ? Describe : Write);
        }

        foreach (YamlNode topic in client.Find("consumes")?.Items ?? [])
        {
            grants.Add(Topic, topic.Text, isPrefix: false, Read, _describes ? Describe : Read);
            grants.Add(Group, group, isPrefix: false, Read);
        }
    }

    private sealed class Grants(DeclarationSet set, YamlNode origin, string principal)
    {
        public void Add(AclResourceType type, string name, bool isPrefix, params AclOperation[] operations)
        {
            foreach (AclOperation operation in operations)
            {
                set.Add(AclFields.Create(origin, principal, operation, type, name, isPrefix));
            }
        }
    }
}
