using Compat.Log.Files;
using Compat.Log.Segments;
using Compat.Platform.Files;

namespace Compat.Log.Flushing;

/// <summary>The small files whose flush may have failed together with that of the records.</summary>
internal static class UnconfirmedFiles
{
    /// <summary>Writes them again. Recovery rebuilds the indexes, and other files get their names only after a flush.</summary>
    public static void Rewrite(IStorage storage, LogFolder folder)
    {
        storage.Rewrite(folder.File(LogFiles.TopicId.Name));
        storage.Rewrite(folder.File(LogFiles.Epochs.Name));
    }
}
