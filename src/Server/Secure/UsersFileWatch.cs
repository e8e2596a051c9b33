using Compat.Brokers.Hosting;
using Compat.Platform.Processes;
using Compat.Server.Commands;
using Microsoft.Extensions.Logging;

namespace Compat.Server.Secure;

/// <summary>
/// Gives the brokers the logins of a changed <c>--users-file</c> or <c>--cluster-secret-file</c>. Otherwise a removed user could log in
/// until the next restart.
/// </summary>
internal sealed partial class UsersFileWatch : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly CommandLine _line;
    private readonly SecureStart _secure;
    private readonly Func<IReadOnlyList<Broker>> _brokers;
    private readonly ILogger _logger;
    private readonly Lock _lock = new();
    private readonly ITimer? _timer;
    private (DateTime Time, long Length)?[] _seen;
    private bool _hasChanged;

    public UsersFileWatch(CommandLine line, SecureStart secure, Func<IReadOnlyList<Broker>> brokers, ILogger logger)
    {
        _line = line;
        _secure = secure;
        _brokers = brokers;
        _logger = logger;
        _seen = [.. line.UserFiles.Select(file => file.ReadVersion), .. SecretVersion];
        if (_seen.Length > 0)
        {
            _timer = HostMachine.Time.CreateTimer(_ => Check(), state: null, Interval, Interval);
        }
    }

    // Generated certificates follow from the secret too, and only a start replaces them. A pipe has no version.
    private (DateTime Time, long Length)?[] SecretVersion =>
        _line is { ClusterSecretFile: { } file, CertificateFolder: not null } ? [HostMachine.VersionOf(file)] : [];

    public void Dispose() => _timer?.Dispose();

    // A file is read once it has stayed the same for an interval, because an editor may be in the middle of writing it.
    private void Check()
    {
        using Lock.Scope alone = _lock.EnterScope();
        (DateTime Time, long Length)?[] versions = [.. _line.UserFiles.Select(file => file.Version), .. SecretVersion];
        bool isSettled = versions.SequenceEqual(_seen);
        _seen = versions;
        if (isSettled && _hasChanged)
        {
            Apply();
        }

        _hasChanged = !isSettled;
    }

    private void Apply()
    {
        try
        {
            IReadOnlyDictionary<string, string> environment = HostMachine.ReadEnvironment();
            _secure.Users = SecureUsers.ReadAll(_line, environment);
            if (SecretVersion is [not null])
            {
                _secure.Secret = ClusterSecret.Read(_line.ClusterSecretFile, environment);
            }
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            LogUnchanged(e.Message);
            return;
        }

        foreach (Broker broker in _brokers())
        {
            broker.ReloadLogins();
        }

        LogReloaded(_secure.Users.Count);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The users file has changed. New logins are checked against {Count} user(s)")]
    private partial void LogReloaded(int count);

    [LoggerMessage(Level = LogLevel.Error, Message = "The previous logins stay valid, because a changed file cannot be used: {Problem}")]
    private partial void LogUnchanged(string problem);
}
