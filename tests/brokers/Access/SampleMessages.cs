using System.Collections;
using System.Reflection;
using Compat.Brokers.Tests.Hosting;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;

namespace Compat.Brokers.Tests.Access;

/// <summary>Messages that name one thing of each kind, wherever their version lets them: one topic, one group, one transactional id.</summary>
internal sealed class SampleMessages(Uuid topicId)
{
    public const string Group = "group";
    public const string Transaction = "transaction";

    private static readonly string[] Topics = ["Name", "Topic", "TopicName", "TopicNames", "SubscribedTopicNames", "SourceTopics", "ResourceName", "TopicPartitions"];
    private static readonly string[] Groups = ["GroupId", "GroupIds", "GroupsNames", "Groups", "CoordinatorKeys", "Key"];
    private static readonly string[] Transactions = ["TransactionalId", "TransactionalIds", "V3AndBelowTransactionalId"];

    /// <summary>Makes a message that can be sent in a version.</summary>
    public object Make(Type type, short version)
    {
        object message = Activator.CreateInstance(type)!;
        Fill(message, () => CanBeSent((IWireMessage)message, version), depth: 0);
        return message;
    }

    /// <summary>Whether a version can say what a message does.</summary>
    public static bool CanBeSent(IWireMessage message, short version)
    {
        try
        {
            TestClient.Encode(default, 0, 1, body => body.Write(message, version));
            return true;
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException or OverflowException or NullReferenceException)
        {
            return false;
        }
    }

    private void Fill(object message, Func<bool> canBeSent, int depth)
    {
        foreach (PropertyInfo property in message.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(property => property.CanWrite && depth < 5))
        {
            object? before = property.GetValue(message);
            if (Value(property) is not { } value)
            {
                continue;
            }

            property.SetValue(message, value);
            if (!canBeSent())
            {
                property.SetValue(message, before);
                continue;
            }

            foreach (object part in value is IList list ? list.Cast<object>() : [value])
            {
                if (part is not (string or Uuid) && part.GetType().IsClass)
                {
                    Fill(part, canBeSent, depth + 1);
                }
            }
        }
    }

    private object? Value(PropertyInfo property)
    {
        Type type = property.PropertyType;
        if (type == typeof(string))
        {
            return Text(property.Name);
        }

        if (type == typeof(Uuid))
        {
            return property.Name == "TopicId" ? topicId : null;
        }

        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(List<>))
        {
            Type element = type.GetGenericArguments()[0];
            object? only = element == typeof(string) ? Text(property.Name) : Activator.CreateInstance(element);
            var list = (IList)Activator.CreateInstance(type)!;
            if (only is not null)
            {
                list.Add(only);
            }

            return list;
        }

        return type.IsClass && type.Assembly == typeof(IRequest).Assembly ? Activator.CreateInstance(type) : null;
    }

    private static string? Text(string name) =>
        Topics.Contains(name) ? MemoryBroker.Topic
        : Groups.Contains(name) ? Group
        : Transactions.Contains(name) ? Transaction
        : null;
}
