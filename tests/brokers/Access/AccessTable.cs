using System.Collections;
using System.Reflection;
using Compat.Wire;

namespace Compat.Brokers.Tests.Access;

/// <summary>Recorded tables of Apache Kafka's responses to clients that lack a permission.</summary>
internal static class AccessTable
{
    /// <summary>What stands where an answer made no difference.</summary>
    public const string NoDifference = "-";

    /// <summary>What stands for a list that is empty because of a lacking right.</summary>
    public const string LeftOut = "left out";

    /// <summary>The lines of a table, by their columns.</summary>
    public static IEnumerable<string[]> Read(string table) =>
        File.ReadLines(Recordings.PathOf($"transcripts/security/{table}")).Skip(1).Select(line => line.Split('\t'));

    /// <summary>A name as in TOPIC_AUTHORIZATION_FAILED.</summary>
    public static T Parse<T>(string name)
        where T : struct, Enum => Enum.Parse<T>(name.Replace("_", "", StringComparison.Ordinal), ignoreCase: true);

    /// <summary>Changes a sample to what the table calls by a name.</summary>
    public static void Adapt(IWireMessage request, short version, string name)
    {
        string about = name.Split(", ")[^1];
        void Set(string field, object? value) => SetAll(request, field, value, () => SampleMessages.CanBeSent(request, version));

        const string absent = "absent";
        if (name is "produce" or "produce, idempotent" or "produce to a topic that is not there" or "init producer id, idempotent")
        {
            Set("TransactionalId", null);
        }

        // Whoever waits for no answer gets none.
        Set("Acks", (short)-1);
        if (name.EndsWith("not there", StringComparison.Ordinal) || name.Contains("absent topic", StringComparison.Ordinal))
        {
            Set("Name", absent);
            Set("TopicId", Uuid.Zero);
        }
        else if (name is "metadata, one topic" or "delete topic")
        {
            Set("TopicId", Uuid.Zero);
        }
        else if (name.EndsWith("by topic id", StringComparison.Ordinal) || name.EndsWith("by id", StringComparison.Ordinal))
        {
            Set("Name", null);
        }

        switch (name)
        {
            case "list transactions":
                // Only our brokers send this tagged field. DenialTests covers its permission.
                (Get(request, "OpenTransactions") as IList)!.Clear();
                break;
            case "create delegation token for another":
                Set("OwnerPrincipalType", "User");
                Set("OwnerPrincipalName", "another");
                break;
            case "fetch as a follower":
                Set("ReplicaId", 1);
                break;
            case "metadata, all topics" or "describe topic partitions, all":
                (Get(request, "Topics") as IList)!.Clear();
                Set("Topics", name[0] == 'm' ? null : Get(request, "Topics"));
                break;
            case "offset fetch, all topics":
                Set("Topics", null);
                break;
            case "metadata, absent topic, auto-create" or "metadata, absent topic, no auto-create":
                Set("AllowAutoTopicCreation", !about.StartsWith("no", StringComparison.Ordinal));
                break;
            case "find coordinator, transaction" or "find coordinator, share":
                Set("KeyType", (sbyte)(about == "share" ? 2 : 1));
                break;
            default:
                if (name.Contains("configs, ", StringComparison.Ordinal))
                {
                    Set("ResourceType", (sbyte)(about switch { "topic" => 2, "broker logger" => 8, "client metrics" => 16, "group" => 32, _ => 4 }));
                }

                break;
        }
    }

    /// <summary>Whether an answer says at a place what the table does. Codes that are not about rights only mean that the right was there.</summary>
    public static bool Says(object response, string path, string expected)
    {
        if (response is string)
        {
            return false;
        }

        object[] found = [.. Find(response, path.Split('.'))];
        ErrorCode[] refusals = [.. found.OfType<ErrorCode>().Where(code => code.ToString().EndsWith("AuthorizationFailed", StringComparison.Ordinal))];
        return expected switch
        {
            LeftOut => found.Length == 0,
            "given" => found.Length > 0,
            _ when expected.EndsWith("AUTHORIZATION_FAILED", StringComparison.Ordinal) => refusals.Contains(Parse<ErrorCode>(expected)),
            _ => refusals.Length == 0,
        };
    }

    private static IEnumerable<object> Find(object from, ReadOnlySpan<string> path)
    {
        object? value = Get(from, path[0].TrimEnd('[', ']'));
        object[] values = value is IList list ? [.. list.Cast<object>()] : value is null ? [] : [value];
        if (path.Length == 1)
        {
            return values;
        }

        List<object> found = [];
        foreach (object inner in values)
        {
            found.AddRange(Find(inner, path[1..]));
        }

        return found;
    }

    private static PropertyInfo? Property(object message, string name) =>
        message.GetType().GetProperty(name, BindingFlags.Public | BindingFlags.Instance | BindingFlags.IgnoreCase);

    private static object? Get(object message, string name) =>
        (Property(message, name) ?? throw new InvalidOperationException($"{message.GetType()} has no {name}.")).GetValue(message);


    /// <summary>Sets a field wherever it is below a message, and its version has it.</summary>
    private static void SetAll(object message, string name, object? value, Func<bool> canBeSent)
    {
        foreach (PropertyInfo property in message.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(property => property.CanWrite))
        {
            if (property.Name == name && (value is null || property.PropertyType.IsInstanceOfType(value)))
            {
                object? before = property.GetValue(message);
                property.SetValue(message, value);
                if (!canBeSent())
                {
                    property.SetValue(message, before);
                }
            }
            else if (property.GetValue(message) is { } inner and not string && inner.GetType() is { IsClass: true } type
                && (type.Assembly == typeof(IRequest).Assembly || inner is IList))
            {
                foreach (object part in inner is IList list ? list.Cast<object>().Where(part => part is not (string or ValueType)) : [inner])
                {
                    SetAll(part, name, value, canBeSent);
                }
            }
        }
    }
}
