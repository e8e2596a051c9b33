using Compat.Operations.States;
using Compat.Replication.Metadata;
using Compat.Seeding.Declarations;
using Compat.Seeding.Sources;
using Compat.Seeding.States;
using Compat.Wire.Messages;

namespace Compat.Seeding.Saving;

/// <summary>Reports the parts of a state that a restore will not load, before the load runs.</summary>
internal sealed class RestoreOmissions(SavedState state, string file, SeedContext context)
{
    /// <summary>Reports what <c>--add</c> ignores, unless the brokers have it already.</summary>
    public void ReportNotAdded(MetadataImage image)
    {
        const string Reason = "--add loads only topics, schemas and positions";
        context.LeaveOut(file, "ACLs", MissingAcls(image), Reason);

        HashSet<string> quotas = [.. image.Retained.Of<ClientQuotaRecord>().Select(Describe)];
        context.LeaveOut(file, "quotas", state.Quotas.Select(StateDeclarations.RecordOf).Select(Describe).Except(quotas), Reason);

        IEnumerable<SavedCredential> users = state.Credentials.Where(user => !HasPassword(image, user));
        context.LeaveOut(file, "passwords of users", users.Select(user => user.User), Reason);

        IEnumerable<string> settings = MissingSettings(image, ConfigResource.BrokerDefault, state.ClusterSettings);
        context.LeaveOut(file, "settings of the cluster", settings.Where(name => !TopicDefaults.IsDefault(name)), Reason);

        IEnumerable<SavedGroup> groups = state.Groups
            .Where(group => MissingSettings(image, new ConfigResource(ConfigResourceType.Group, group.Id), group.Settings).Any());
        context.LeaveOut(file, "settings of groups", groups.Select(group => group.Id), Reason);
    }

    /// <summary>Reports what the next start of stopped brokers will leave out, because the command cannot wait for it.</summary>
    public void Predict(FrozenCluster present, RestoreMode mode)
    {
        foreach (SavedTopic topic in state.Topics.Where(topic => mode != RestoreMode.Add || !present.HasTopic(topic.Name)))
        {
            TopicApplier.ReportUnusable(file, topic.Name, topic.Settings, isFromState: true, context);
        }

        if (mode == RestoreMode.Add)
        {
            ReportNotAdded(present.Image);
            StateSource.ReportLostProgress(state, file, topic => !present.HasTopic(topic), context);
            PredictPositions(present);
            return;
        }

        // The command may lack some of the broker's settings. ACLs in the broker or in its undo file show that it has an authorizer.
        if (mode == RestoreMode.Replace && !context.Config.HasAuthorizer && present.Image.AccessRules.ById.Count == 0)
        {
            const string Reason = "these settings have no authorizer.class.name. The next start loads the ACLs only if it has one";
            context.LeaveOut(file, "ACLs", MissingAcls(present.Image), Reason);
        }
    }

    private static bool HasPassword(MetadataImage image, SavedCredential user) =>
        image.Retained.FindCredential(user.Mechanism, user.User) is { } present && present.StoredKey.Span.SequenceEqual(user.StoredKey);

    private static string Describe(ClientQuotaRecord quota) => $"{DeclaredQuota.NameOf(quota)}: {quota.Value}";

    private static IEnumerable<string> MissingSettings(MetadataImage image, ConfigResource resource, Dictionary<string, string> settings) =>
        settings.Except(image.Configs.Of(resource)).Select(setting => setting.Key);

    private IEnumerable<string> MissingAcls(MetadataImage image) => state.Acls
        .Select(acl => new DeclaredAcl(DeclaredAcl.RuleOf(acl), file))
        .ExceptBy(image.AccessRules.ById.Values.Select(DeclaredAcl.KeyOf), acl => acl.Key)
        .Select(acl => acl.Description);

    private void PredictPositions(FrozenCluster present)
    {
        var stored = new StoredGroups(present.LogsOf(TopicName.ConsumerOffsets));
        foreach (SavedGroup group in state.Groups.Where(stored.Refuses))
        {
            IEnumerable<SavedPosition> positions = group.Positions.Where(position => !present.HasTopic(position.Topic));
            GroupPositions.LeaveOut(group, positions, file, context, "it has members or another type");
        }
    }
}
