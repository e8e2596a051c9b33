using Compat.Log;
using Compat.Wire;

namespace Compat.Brokers.Hosting;

/// <summary>Finds the cluster id: the one in the data directories, else the configured one, else a new one.</summary>
internal static class ClusterIds
{
    /// <summary>Finds the id.</summary>
    /// <exception cref="BrokerStartException">The configured id differs from the stored one, or a node with peers has none.</exception>
    /// <exception cref="LogDirectoryException">A data directory's id cannot be read.</exception>
    public static string Find(BrokerOptions options)
    {
        string? configured = options.Config.Node.ClusterId;
        // A separate metadata directory is read first, because the metadata defines all other logs.
        string[] metadata = options.Config.Storage.MetadataLogDir is { } own ? [own] : [];
        foreach (string directory in metadata.Concat(options.Config.Storage.LogDirs))
        {
            if (MetaProperties.ReadUnlessDamaged(options.Storage, directory)?.ClusterId is not string remembered)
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
            throw new BrokerStartException("cluster.id (CLUSTER_ID) has to be set to the same value on every node of the cluster: only a standalone node generates one, and "
                + $"there is no readable {MetaProperties.FileName} in {string.Join(", ", options.Config.Storage.LogDirs)}");
        }

        return configured ?? Uuid.Create(options.CreateRandom()).ToString();
    }
}
