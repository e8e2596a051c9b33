using Compat.Coordination.Groups.Records;
using Compat.Coordination.Runtime;
using Compat.Wire;

namespace Compat.Coordination.Tests.Groups;

/// <summary>A record with the key and value messages that the schema page declares for its kind, as Apache Kafka writes it.</summary>
internal sealed class SchemaRecord<TKey, TValue>(GroupRecordKind kind, TKey key, TValue? value) : MessageRecord<TKey, TValue>((short)kind, key, value)
    where TKey : class, IWireMessage
    where TValue : class, IWireMessage;
