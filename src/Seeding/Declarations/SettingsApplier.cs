using Compat.Brokers.Configuration;
using Compat.Brokers.Configuration.Resources;
using Compat.Replication.Metadata;
using Compat.Seeding.Sources;
using Compat.Wire.Messages;

namespace Compat.Seeding.Declarations;

/// <summary>Sets the missing settings of groups, client-metrics subscriptions and all brokers.</summary>
internal sealed class SettingsApplier
{
    private const sbyte Set = 0;
    private const sbyte Delete = 1;
    private const int MaxKept = 200;

    private readonly List<DeclaredSettings> _usable = [];

    public SettingsApplier(IEnumerable<DeclaredSettings> declared, SeedContext context)
    {
        foreach (DeclaredSettings settings in declared)
        {
            if (ProblemWith(settings, context.Config) is not { } problem)
            {
                _usable.Add(settings);
                continue;
            }

            // Each setting that works with the earlier ones is kept.
            var kept = new DeclaredSettings(settings.Resource, [], settings.Origin);
            foreach ((string name, string value) in settings.Values)
            {
                kept.Values[name] = value;
                if (kept.Values.Count > MaxKept || ProblemWith(kept, context.Config) is not null)
                {
                    kept.Values.Remove(name);
                }
            }

            _usable.Add(kept);
            string names = string.Join(", ", settings.Values.Keys.Where(name => !kept.Values.ContainsKey(name)));
            context.LeaveOut($"{settings.Origin}: settings of {NameOf(settings.Resource)} cannot work on this broker and are left out ({names}): {problem}");
        }
    }

    public Dictionary<string, string> OfCluster => _usable.Find(each => each.Resource == ConfigResource.BrokerDefault)?.Values ?? [];

    public Task ApplyAsync(SeedTarget target, ExistingData existing, CancellationToken cancellation)
    {
        List<DeclaredSettings> missing = [];
        foreach (DeclaredSettings settings in _usable)
        {
            IReadOnlyDictionary<string, string> present = target.Image.Configs.Of(settings.Resource);
            Dictionary<string, string> values = [];
            List<string> different = [];
            foreach ((string name, string value) in settings.Values)
            {
                if (!present.TryGetValue(name, out string? other))
                {
                    values[name] = value;
                }
                else if (other != value)
                {
                    different.Add(name);
                }
            }

            // Without the values, because a broker setting may be a password.
            if (different.Count > 0)
            {
                target.Context.Warn($"{settings.Origin}: {NameOf(settings.Resource)} keeps other values for {string.Join(", ", different)}");
            }

            if (existing.IsChangedBy(settings))
            {
                string reason = settings.Resource.Type == ConfigResourceType.Group
                    ? "the group exists"
                    : "they would change existing topics. The state's own topics get their defaults as topic settings";
                target.Context.LeaveOut(settings.Origin, $"settings of {NameOf(settings.Resource)}", values.Keys, reason);
            }
            else if (values.Count > 0)
            {
                missing.Add(new DeclaredSettings(settings.Resource, values, settings.Origin));
            }
        }

        target.OnFailure(undo => SendAsync(target, missing, Delete, undo));
        return SendAsync(target, missing, Set, cancellation);
    }

    private static Task SendAsync(SeedTarget target, List<DeclaredSettings> entries, sbyte operation, CancellationToken cancellation) =>
        Batches.SendAsync<DeclaredSettings, IncrementalAlterConfigsResponse>(
            target,
            entries,
            settings => settings.Values.Count,
            batch => new IncrementalAlterConfigsRequest { Resources = [.. batch.Select(settings => Describe(settings, operation))] },
            (batch, response) => response.Responses.Exists(result => Batches.MustRepeat(result.ErrorCode, result.ErrorMessage, batch[0].Origin)),
            operation == Set ? (image, settings) => settings.Values.Keys.All(image.Configs.Of(settings.Resource).ContainsKey) : null,
            cancellation);

    private static IncrementalAlterConfigsRequest.AlterConfigsResource Describe(DeclaredSettings settings, sbyte operation) => new()
    {
        ResourceType = (sbyte)settings.Resource.Type,
        ResourceName = settings.Resource.Name,
        Configs = [.. settings.Values.Keys.Select(name => new IncrementalAlterConfigsRequest.AlterableConfig { Name = name, ConfigOperation = operation, Value = settings.Values[name] })],
    };

    private static string? ProblemWith(DeclaredSettings settings, BrokerConfig config)
    {
        try
        {
            return settings.Resource switch
            {
                { Type: ConfigResourceType.Group } => ResourceConfigChange.CheckGroup(settings.Resource.Name, settings.Values, config)?.Message,
                { Type: ConfigResourceType.ClientMetrics } => ResourceConfigChange.CheckClientMetrics(settings.Resource.Name, settings.Values)?.Message,
                { Type: ConfigResourceType.Broker, Name: "" } => BrokerConfigChange.Check(isDefault: true, settings.Values, config)?.Message,
                _ => "only groups, client metrics and all brokers together can have them",
            };
        }
        catch (FormatException e)
        {
            return e.Message;
        }
    }

    public static string NameOf(ConfigResource resource) => resource.Type switch
    {
        ConfigResourceType.Group => $"the group {resource.Name}",
        ConfigResourceType.ClientMetrics => $"the client metrics {resource.Name}",
        _ => resource.Name.Length == 0 ? "the cluster" : resource.Name,
    };
}
