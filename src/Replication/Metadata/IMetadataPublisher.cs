namespace Compat.Replication.Metadata;

/// <summary>
/// Receives every new image. A wait for an image ends after all publishers have applied it. <see cref="MetadataLoader"/> calls the publishers from one logical thread, in
/// the order in which they were added.
/// </summary>
public interface IMetadataPublisher
{
    /// <summary>Applies a change. An exception is fatal to the process.</summary>
    /// <param name="delta">The changes.</param>
    /// <param name="image">The new image.</param>
    void OnMetadataUpdate(MetadataDelta delta, MetadataImage image);

    /// <summary>Called once the new image is visible, so that no new request uses the previous one.</summary>
    /// <param name="delta">The changes.</param>
    void OnMetadataVisible(MetadataDelta delta)
    {
    }
}
