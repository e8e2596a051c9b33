using Compat.Replication.Metadata;

namespace Compat.Coordination.Runtime;

/// <summary>
/// Removes the state of topics that were deleted while no coordinator could act: the partition had no leader, was loading, or its log refused records.
/// </summary>
/// <param name="leadership">The leadership in which the shard was loaded.</param>
/// <param name="metadata">The cluster's metadata.</param>
/// <param name="removeMissing">Removes the loaded state of topics that an image lacks.</param>
internal sealed class DeletedTopicsCheck(Leadership leadership, MetadataLoader metadata, Action<TopicsImage, Turn> removeMissing) : PostCommitWork
{
    private bool _isCurrent;

    public override string Name => "check for deleted topics";

    // An older image may lack topics whose state is in the log.
    public override async Task RunAsync(CancellationToken stopped) =>
        _isCurrent = await metadata.WaitUntilAsync(leadership.IsKnownTo, stopped).ConfigureAwait(false);

    public override void Finish(Turn turn)
    {
        if (_isCurrent)
        {
            removeMissing(metadata.Image.Topics, turn);
        }
    }
}
