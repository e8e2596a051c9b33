namespace Compat.Seeding.Saving;

/// <summary>What the user wants to restore.</summary>
/// <param name="Mode">What happens to the present state.</param>
/// <param name="Name">What errors call the file.</param>
/// <param name="Copy">Writes the file's bytes. An undo does not call it.</param>
/// <param name="AllowsIncomplete">Whether the undo file may lack missing and damaged records.</param>
public sealed record RestoreRequest(RestoreMode Mode, string Name, Action<Stream> Copy, bool AllowsIncomplete = false);
