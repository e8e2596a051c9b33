using Compat.Log;
using Compat.Wire;

namespace Compat.Brokers.Hosting;

/// <summary>The id of the cluster: what the data directories remember, else what the configuration says, else a new one.</summary>
internal static class ClusterIds
{
    /// <summary>Finds the id.</summary>
    /// <exception cref="BrokerStartException">The configuration says another than the data directories, or none although there are other nodes.</exception>
    /// <exception cref="LogDirectoryException">A data directory says nothing usable.</exception>
    public static string Find(BrokerOptions options)
    {
        string? configured = options.Config.Node.ClusterId;
        // The metadata says what all logs are, so that its directory is asked first if it has one of its own.
        string[] metadata = options.Config.Storage.MetadataLogDir is { } own ? [own] : [];
        foreach (string directory in metadata.Concat(options.Config.Storage.LogDirs))
        {
            if (MetaProperties.Read(options.Storage, directory)?.ClusterId is not string remembered)
            {
                continue;
            }

            return configured is null || configured == remembered
                ? remembered
                : throw new BrokerStartException($"cluster.id: {directory} belongs to the cluster {remembered}, not to {configured}");
        }

        configured ??= options.NewClusterId;
        if (configured is null && options.Config.Quorum.HasOthers)
        {
            throw new BrokerStartException("cluster.id (CLUSTER_ID) has to be set to the same value on every node of the cluster: only a node without others can choose one itself, and "
                + $"there is no {MetaProperties.FileName} in {string.Join(", ", options.Config.Storage.LogDirs)} that says it");
        }

        return configured ?? Uuid.Create(options.CreateRandom()).ToString();
    }
}
