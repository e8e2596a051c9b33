using Compat.Wire;

namespace Compat.Testing.Traffic;

/// <summary>The last record that the test has sent to each of 1,000 topics, and whether a client has fetched it. It is thread-safe.</summary>
internal sealed class TestInputs
{
    private const int Limit = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, TestInput> _lastByTopic = [];
    private readonly Queue<string> _scopes = new();
    private long _count;

    /// <summary>Call it before the send, because a consumer may get the record before its sender learns the offset.</summary>
    public TestInput Begin(TopicPartition partition)
    {
        lock (_lock)
        {
            if (_lastByTopic.Count == Limit && !_lastByTopic.ContainsKey(partition.Topic))
            {
                _lastByTopic.Remove(_lastByTopic.Values.MinBy(each => each.Number)!.Partition.Topic);
            }

            _count++;
            var input = new TestInput(partition, _count, ScopeOf(partition.Topic));
            _lastByTopic[partition.Topic] = input;
            return input;
        }
    }

    /// <summary>Notes that a client has got the records from one offset up to another, exclusively.</summary>
    public void NoteFetch(TopicPartition partition, long from, long until)
    {
        lock (_lock)
        {
            if (_lastByTopic.TryGetValue(partition.Topic, out TestInput? input) && input.Partition == partition)
            {
                input.NoteFetch(from, until);
            }
        }
    }

    /// <summary>Notes a wait that has passed, and that may concern any of the records.</summary>
    public void NoteWait()
    {
        lock (_lock)
        {
            foreach (TestInput input in _lastByTopic.Values)
            {
                input.NoteWait();
            }
        }
    }

    /// <summary>Notes the suffix of a <see cref="KafkaScope"/>, so that parallel tests do not see each other's inputs. It keeps the last 1,000.</summary>
    public void AddScope(string suffix)
    {
        lock (_lock)
        {
            if (_scopes.Count == Limit)
            {
                _scopes.Dequeue();
            }

            _scopes.Enqueue(suffix);
        }
    }

    /// <summary>The last record for another topic of the same scope; null if there is none.</summary>
    public TestInput? FindLastBeside(string topic)
    {
        lock (_lock)
        {
            string? scope = ScopeOf(topic);
            return _lastByTopic.Values.Where(input => input.Partition.Topic != topic && input.Scope == scope).MaxBy(input => input.Number);
        }
    }

    /// <summary>Forgets the records, at the end of a test or at a restore.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            _lastByTopic.Clear();
        }
    }

    private string? ScopeOf(string topic) => _scopes.FirstOrDefault(suffix => topic.Contains(suffix, StringComparison.Ordinal));
}
