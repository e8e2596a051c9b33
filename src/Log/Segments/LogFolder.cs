namespace Compat.Log.Segments;

/// <summary>
/// The directory of one partition. Deleting a log renames it, so every path is built from this object on demand. Open handles are not
/// affected.
/// </summary>
internal sealed class LogFolder(string path)
{
    private volatile string _path = path;

    /// <summary>The directory's path.</summary>
    public string Path
    {
        get => _path;
        set => _path = value;
    }

    /// <summary>Called with a segment's base offset when its file is shorter than its batches, or cannot be read.</summary>
    public Action<long>? OnUnreadable { get; set; }

    /// <summary>The path of a file in it.</summary>
    public string File(string name) => System.IO.Path.Combine(_path, name);

    /// <summary>The path of a segment file or snapshot in it.</summary>
    public string File(long offset, string suffix) => File(LogFileNames.Name(offset, suffix));

    public override string ToString() => _path;
}
