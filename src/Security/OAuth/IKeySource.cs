using System.Text;
using Compat.Platform.Files;

namespace Compat.Security.OAuth;

/// <summary>The current keys of an identity provider.</summary>
internal interface IKeySource
{
    /// <summary>Why there are no keys, for the log; null if there are.</summary>
    string? Problem { get; }

    /// <summary>The keys with which a token may be signed.</summary>
    ValueTask<IReadOnlyList<SigningKey>> FindAsync(WebToken token, SigningAlgorithm algorithm);
}

/// <summary>Keys in a file, which is reloaded when it changes. If the reload fails, the previous keys stay active.</summary>
/// <exception cref="IOException">The first read fails.</exception>
/// <exception cref="FormatException">The file is not a key set.</exception>
internal sealed class KeyFile(SettingFiles files, string path) : IKeySource
{
    private readonly SettingFiles _files = files;
    private readonly string _path = path;
    private volatile Loaded _loaded = Load(files, path, files.LastWriteTicksOf(path));

    public string? Problem => null;

    public ValueTask<IReadOnlyList<SigningKey>> FindAsync(WebToken token, SigningAlgorithm algorithm)
    {
        if (_files.LastWriteTicksOf(_path) is var age && age != _loaded.Age)
        {
            try
            {
                _loaded = Load(_files, _path, age);
            }
            catch (Exception e) when (e is IOException or FormatException)
            {
                // The file may be half written. Its modification time then changes again.
                _loaded = _loaded with { Age = age };
            }
        }

        return new([.. _loaded.Keys.Where(key => key.Fits(token, algorithm))]);
    }

    private static Loaded Load(SettingFiles files, string path, long age)
    {
        try
        {
            return new Loaded(SigningKey.ReadSet(Encoding.UTF8.GetBytes(files.ReadText(path))), age);
        }
        catch (FormatException e)
        {
            throw new FormatException($"{path}: {e.Message}", e);
        }
    }

    private sealed record Loaded(IReadOnlyList<SigningKey> Keys, long Age);
}
