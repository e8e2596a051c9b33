using System.Text;
using Compat.Platform;

namespace Compat.Security.OAuth;

/// <summary>The keys of an identity provider, as of now.</summary>
internal interface IKeySource : IDisposable
{
    /// <summary>Why there are no keys, for the log; null if there are.</summary>
    string? Problem { get; }

    /// <summary>The keys with which a token may be signed.</summary>
    ValueTask<IReadOnlyList<SigningKey>> FindAsync(WebToken token, SigningAlgorithm algorithm);

    /// <summary>Begins to look after the keys, if it has not yet.</summary>
    void Begin();
}

/// <summary>Keys in a file, which is read again when it has changed. One that cannot be read leaves the former keys in force.</summary>
internal sealed class KeyFile : IKeySource
{
    private readonly SettingFiles _files;
    private readonly string _path;
    private volatile Loaded _loaded;

    /// <exception cref="IOException">It cannot be read.</exception>
    /// <exception cref="FormatException">It is no key set.</exception>
    public KeyFile(SettingFiles files, string path)
    {
        _files = files;
        _path = path;
        _loaded = Load(files.AgeOf(path));
    }

    public string? Problem => null;

    public void Begin()
    {
    }

    public ValueTask<IReadOnlyList<SigningKey>> FindAsync(WebToken token, SigningAlgorithm algorithm)
    {
        if (_files.AgeOf(_path) is var age && age != _loaded.Age)
        {
            try
            {
                _loaded = Load(age);
            }
            catch (Exception e) when (e is IOException or FormatException)
            {
                // Perhaps it is being written just now, and has another age afterwards.
                _loaded = _loaded with { Age = age };
            }
        }

        return new([.. _loaded.Keys.Where(key => key.Fits(token, algorithm))]);
    }

    public void Dispose()
    {
    }

    private Loaded Load(long age)
    {
        try
        {
            return new Loaded(SigningKey.ReadSet(Encoding.UTF8.GetBytes(_files.ReadText(_path))), age);
        }
        catch (FormatException e)
        {
            throw new FormatException($"{_path}: {e.Message}", e);
        }
    }

    private sealed record Loaded(IReadOnlyList<SigningKey> Keys, long Age);
}
