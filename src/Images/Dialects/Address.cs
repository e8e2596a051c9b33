using Compat.Brokers.Configuration.Sources;

namespace Compat.Images.Dialects;

/// <summary>An entry of a list of listeners. Its parts stay text, because the broker validates them.</summary>
internal sealed record Address(string Name, string Host, string Port)
{
    public const string Plaintext = "PLAINTEXT";

    public const string KafkaPort = "9092";

    public bool IsEveryAddress => Host is "" or "0.0.0.0" or "[::]";

    public bool IsLoopback => Host is "localhost" or "[::1]" || Host.StartsWith("127.", StringComparison.Ordinal);

    public string HostAndPort => $"{Host}:{Port}";

    /// <summary>The address to advertise. Older brokers advertised 0.0.0.0, which leads clients to their own machine.</summary>
    public Address Reachable => IsEveryAddress && Host.Length > 0 ? this with { Host = "localhost" } : this;

    /// <summary>Reads <c>name://host:port</c>, in which the name and the port are optional.</summary>
    public static Address Parse(string text, string defaultPort = KafkaPort)
    {
        (string name, string rest) = text.Split("://", 2) is [var scheme, var address] ? (scheme.ToUpperInvariant(), address) : (Plaintext, text);
        int colon = rest.LastIndexOf(':');
        return colon > rest.LastIndexOf(']') ? new Address(name, rest[..colon], rest[(colon + 1)..]) : new Address(name, rest, defaultPort);
    }

    /// <summary>The addresses of a setting.</summary>
    public static Address[] ListIn(Translation translation, string setting) => Array.ConvertAll(translation.ListOf(setting), entry => Parse(entry));

    /// <summary>The listeners that the broker will have.</summary>
    public static Address[] ListenersOf(Translation translation)
    {
        if (ListIn(translation, "listeners") is [_, ..] listeners)
        {
            return listeners;
        }

        if (translation.IsFromVariable("advertised.listeners") && ListIn(translation, "advertised.listeners") is [_, ..] advertised)
        {
            return [.. advertised.Select(each => each with { Host = ImpliedListeners.HostToBind(each.Host, translation.IsContainer) })];
        }

        return [new Address(Plaintext, translation.IsContainer ? "" : "localhost", KafkaPort)];
    }

    public override string ToString() => $"{Name}://{HostAndPort}";
}
