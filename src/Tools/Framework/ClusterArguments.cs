namespace Compat.Tools.Framework;

/// <summary>The values of the <see cref="ClusterOptions"/>. An option that the command lacks has its default.</summary>
public sealed class ClusterArguments
{
    /// <summary>Reads and checks the values. It opens no file.</summary>
    /// <exception cref="UsageException">A value is wrong, or two options contradict each other.</exception>
    public ClusterArguments(ParsedArguments arguments)
    {
        Port = Has("port") ? arguments.Int("port", 0, ushort.MaxValue) : null;
        Brokers = Has("brokers") ? arguments.Int("brokers", 1, ClusterOptions.MaxBrokers)!.Value : 1;
        ConfigFile = Has("config") ? arguments.Text("config") : null;
        Overrides = All("override");
        From = All("from");
        IsEphemeral = Has("ephemeral");
        IsDurable = Has("durable");
        SkipsFlushes = Has("no-flush");
        IsSecure = Has("secure");
        HasAwsIam = Has("aws-iam");
        Users = All("user");
        UserFiles = All("users-file");
        Validate();

        bool Has(string option) => arguments.Sequence.Contains(option);

        IReadOnlyList<string> All(string option) => Has(option) ? arguments.All(option) : [];
    }

    /// <summary>The first broker's port; null for the command's default.</summary>
    public int? Port { get; }

    /// <summary>The number of brokers.</summary>
    public int Brokers { get; }

    /// <summary>The file of settings.</summary>
    public string? ConfigFile { get; }

    /// <summary>Settings as NAME=VALUE.</summary>
    public IReadOnlyList<string> Overrides { get; }

    /// <summary>The seed files and folders.</summary>
    public IReadOnlyList<string> From { get; }

    /// <summary>Whether the data is removed at exit.</summary>
    public bool IsEphemeral { get; }

    /// <summary>Whether each write is flushed.</summary>
    public bool IsDurable { get; }

    /// <summary>Whether no write waits for a flush.</summary>
    public bool SkipsFlushes { get; }

    /// <summary>Whether clients need TLS and a login.</summary>
    public bool IsSecure { get; }

    /// <summary>Whether the users may also log in with IAM.</summary>
    public bool HasAwsIam { get; }

    /// <summary>The values of <c>--user</c>, which contain passwords.</summary>
    public IReadOnlyList<string> Users { get; }

    /// <summary>The files of further users.</summary>
    public IReadOnlyList<string> UserFiles { get; }

    private void Validate()
    {
        // An empty name comes from a variable that a script has not set.
        UsageException.ThrowIf(ConfigFile is "", "--config needs a value");
        UsageException.ThrowIf(From.Contains(""), "--from needs a value");
        UsageException.ThrowIf(UserFiles.Contains(""), "--users-file needs a value");
        UsageException.ThrowIf(!IsSecure && Users.Count > 0, "--user needs --secure");
        UsageException.ThrowIf(!IsSecure && UserFiles.Count > 0, "--users-file needs --secure");
        UsageException.ThrowIf(!IsSecure && HasAwsIam, "--aws-iam needs --secure and --user KEYID:SECRET");
        UsageException.ThrowIf(IsDurable && IsEphemeral, "--durable keeps the data and --ephemeral deletes it; use only one of them");
        UsageException.ThrowIf(IsDurable && SkipsFlushes, "--durable flushes each write and --no-flush none; use only one of them");
        if (Overrides.FirstOrDefault(text => text.IndexOf('=', StringComparison.Ordinal) <= 0) is { } malformed)
        {
            throw UsageException.BadValue("override", "NAME=VALUE", malformed);
        }
    }
}
