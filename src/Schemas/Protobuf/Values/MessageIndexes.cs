using Compat.Schemas.Formats;
using Compat.Schemas.Protobuf.Binary;
using Compat.Schemas.Protobuf.Model;
using Compat.Wire.Protobuf;

namespace Compat.Schemas.Protobuf.Values;

/// <summary>The start of a payload: the position of its message in the file, and then within each enclosing message.</summary>
internal static class MessageIndexes
{
    private const int MaxCandidates = 20;

    public static Message Read(ref ProtoCursor payload, ProtoFile file)
    {
        long count = payload.IsAtEnd ? throw new SchemaException("The Protobuf payload is empty. It must begin with a message index.") : Next(ref payload);
        if (count == 0)
        {
            return First(file);
        }

        Container found = file;
        do
        {
            long index = count < 0 ? -1 : Next(ref payload);
            found = index >= 0 && index < found.Messages.Count ? found.Messages[(int)index]
                : throw new SchemaException("The message index of the payload names no message of the schema. The producer may have written no index.");
        }
        while (--count > 0);
        return (Message)found;
    }

    /// <summary>Writes the index of the message with this name, with or without its package. Null means the first message.</summary>
    public static Message Write(ProtoWriter payload, ProtoFile file, string? name)
    {
        var message = name == null ? First(file) : file.Scope.FindType("." + name.TrimStart('.')) as Message ?? file.Scope.FindType(name) as Message;
        string[] parts = message?.File == file ? message.LocalName.Split('.') : throw NoSuchMessage(file, name);
        if (file.Messages is [var first, ..] && first == message)
        {
            payload.Number(WireType.Varint, 0);
            return message;
        }

        payload.Number(WireType.Varint, ProtoWriter.ZigZag(parts.Length));
        Container container = file;
        foreach (string part in parts)
        {
            int index = container.Messages.FindIndex(nested => nested.Name == part);
            container = index >= 0 ? container.Messages[index] : throw NoSuchMessage(file, name);
            payload.Number(WireType.Varint, ProtoWriter.ZigZag(index));
        }

        return message;
    }

    /// <summary>
    /// The indexes that a payload without one may have: that of the named message, or else those of the file's outer messages.
    /// A message that is a field of another is less likely to be a whole record, so it comes later.
    /// </summary>
    public static List<byte[]> Candidates(ProtoFile file, string? name)
    {
        if (name is not null || file.Messages.Count == 0)
        {
            return [IndexOf(file, name)];
        }

        HashSet<Message> parts =
            [.. file.Messages.SelectMany(owner => owner.Fields.Select(field => field.Type).OfType<Message>().Where(type => type != owner))];
        return [.. file.Messages.OrderBy(parts.Contains).Take(MaxCandidates).Select(message => IndexOf(file, message.FullName))];
    }

    private static byte[] IndexOf(ProtoFile file, string? name)
    {
        var index = new ProtoWriter();
        Write(index, file, name);
        return index.Written.ToArray();
    }

    private static long Next(ref ProtoCursor payload) => ProtoCursor.UnZigZag(payload.ReadNumber(WireType.Varint));

    private static Message First(ProtoFile file) => file.Messages is [var first, ..] ? first : throw new SchemaException("The schema declares no message.");

    private static SchemaException NoSuchMessage(ProtoFile file, string? name) =>
        new($"The schema declares no message {Excerpt.Of(name)}. Use a full name, such as {First(file).FullName}.");
}
