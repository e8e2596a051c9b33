using System.Globalization;
using System.Text;
using Compat.Replication.Metadata;
using Compat.Security.Sasl;
using Compat.Seeding.Sources;
using Compat.Text.Yaml;
using Compat.Wire;
using Compat.Wire.Messages;

namespace Compat.Seeding.Declarations;

/// <summary>Reads Strimzi's <c>KafkaUser</c>, with the password from a <c>Secret</c> or from a container's secret file.</summary>
internal sealed class StrimziUsers(DeclarationSet set, SeedContext context)
{
    private const string SecretsFolder = "/run/secrets/";

    private readonly List<YamlNode> _users = [];

    /// <summary>By <c>namespace/name</c>, and by the name alone.</summary>
    private readonly Dictionary<string, YamlNode> _secrets = [];

    public void AddUser(YamlNode resource) => _users.Add(resource);

    public void AddSecret(YamlNode resource)
    {
        // As with kubectl apply, the later of two secrets wins.
        YamlNode metadata = resource.Allow("apiVersion", "kind", "metadata", "type", "data", "stringData", "immutable", "sops").Require("metadata");
        string name = metadata.Require("name").Text;
        _secrets[$"{metadata.Find("namespace")?.Text}/{name}"] = _secrets[name] = resource;
    }

    public void Finish() => _users.ForEach(Read);

    private static string Decode(YamlNode data)
    {
        try
        {
            return Encoding.UTF8.GetString(Convert.FromBase64String(data.Text));
        }
        catch (FormatException)
        {
            throw data.Error("a value under data must be base 64; put plain text under stringData");
        }
    }

    private void Read(YamlNode resource)
    {
        YamlNode metadata = resource.Require("metadata");
        YamlNode name = metadata.Require("name");
        YamlNode? spec = resource.Find("spec")?.Allow("authentication", "authorization", "quotas", "template");
        string user = name.Text;
        if (spec?.Find("authentication")?.Allow("type", "password", "validityDays", "renewalDays") is { } authentication)
        {
            int type = authentication.Require("type").Choose("authentication type", "scram-sha-512", "scram-sha-256", "tls", "tls-external");
            if (type < 2)
            {
                ScramHash hash = type == 0 ? ScramHash.Sha512 : ScramHash.Sha256;
                if (FindPassword(metadata, authentication, hash) is { } password)
                {
                    set.Add(new DeclaredUser(user, name.Origin) { Password = password, Hash = hash });
                }
            }
            else
            {
                user = $"CN={user}";
                context.Inform($"{name.Origin}: no certificate is issued for {name.Text}; its ACLs and quotas apply to a client certificate with the subject {user}");
            }
        }

        set.Principals.Add($"User:{user}");
        set.QuotaUsers.Add(user);
        if (spec?.Find("authorization")?.Allow("type", "acls") is { } authorization)
        {
            authorization.Find("type")?.Choose("authorization type", "simple");
            foreach (YamlNode acl in authorization.Find("acls")?.Items ?? [])
            {
                ReadAcl(acl, $"User:{user}");
            }
        }

        if (spec?.Find("quotas")?.Allow("producerByteRate", "consumerByteRate", "requestPercentage", "controllerMutationRate") is { } quotas)
        {
            ReadQuota(quotas.Find("producerByteRate"), QuotaNames.Writing, user);
            ReadQuota(quotas.Find("consumerByteRate"), QuotaNames.Reading, user);
            ReadQuota(quotas.Find("requestPercentage"), QuotaNames.ThreadTime, user);
            ReadQuota(quotas.Find("controllerMutationRate"), QuotaNames.TopicChanges, user);
        }
    }

    /// <summary>Null, after a warning, if the password is missing and no listener would ask for it.</summary>
    private string? FindPassword(YamlNode metadata, YamlNode authentication, ScramHash hash)
    {
        YamlNode? reference = authentication.Find("password")?.Allow("valueFrom").Require("valueFrom").Allow("secretKeyRef").Require("secretKeyRef").Allow("name", "key", "optional");
        YamlNode name = (reference ?? metadata).Require("name");
        string key = reference?.Find("key")?.Text ?? "password";
        if ((_secrets.GetValueOrDefault($"{metadata.Find("namespace")?.Text}/{name.Text}") ?? _secrets.GetValueOrDefault(name.Text)) is { } secret)
        {
            return secret.Find("sops") is not null ? throw secret.Error($"the Secret {name} is encrypted with SOPS; decrypt it first")
                : secret.Find("stringData")?.Find(key)?.Text
                ?? Decode(secret.Find("data")?.Find(key) ?? throw secret.Error($"the Secret {name} has no key {key} under stringData or data"));
        }

        // Docker mounts a secret as a file, and Kubernetes as a folder with a file for each key.
        foreach (string file in (string[])[name.Text, $"{name.Text}/{key}"])
        {
            if (TopicName.IsValid(name.Text) && TopicName.IsValid(key) && context.Files.Exists(SecretsFolder + file))
            {
                return context.Files.ReadText(SecretsFolder + file).TrimEnd('\r', '\n');
            }
        }

        // Strimzi's operator generates the Secret, so a project's files seldom have it.
        string user = metadata.Require("name").Text;
        if (!context.Offers(hash))
        {
            context.Warn($"{name.Origin}: the user {user} is not created, because it has no password and no listener offers {hash.Name}");
            return null;
        }

        throw name.Error($"the user {user} has no password; add the file {SecretsFolder}{name.Text}, or the document "
            + $"{{apiVersion: v1, kind: Secret, metadata: {{name: {name.Text}}}, stringData: {{{key}: PASSWORD}}}}");
    }

    private void ReadAcl(YamlNode acl, string principal)
    {
        YamlNode resource = acl.Allow("resource", "operations", "operation", "host", "type").Require("resource").Allow("type", "name", "patternType");
        AclResourceType type = AclFields.Type(resource.Require("type"));
        foreach (YamlNode operation in acl.Find("operation") is { } single && acl.Find("operations") is null ? [single] : acl.Require("operations").Items)
        {
            set.Add(AclFields.Create(
                acl, principal, AclFields.Operation(operation), type, AclFields.Name(resource, type),
                AclFields.IsPrefix(resource.Find("patternType")), AclFields.IsDenial(acl.Find("type")), acl.Find("host")?.Text));
        }
    }

    private void ReadQuota(YamlNode? node, string key, string user)
    {
        if (node is not null)
        {
            double value = double.TryParse(node.Text.Replace("_", "", StringComparison.Ordinal), NumberStyles.Float, CultureInfo.InvariantCulture, out double number) && double.IsFinite(number)
                ? number
                : throw node.Error($"a quota must be a number, not {node}");
            set.Add(new DeclaredQuota(new ClientQuotaRecord { Entity = [new() { EntityType = "user", EntityName = user }], Key = key, Value = value }, node.Origin));
        }
    }
}
