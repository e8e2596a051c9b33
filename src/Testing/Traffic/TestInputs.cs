using Compat.Wire;

namespace Compat.Testing.Traffic;

/// <summary>
/// The last record that the test has sent to each of 1,000 topics, and whether a client has fetched it. It also has the places of the last
/// 1,000 records of all topics. It is thread-safe.
/// </summary>
internal sealed class TestInputs
{
    private const int Limit = 1000;
    private const int MaxListed = 100;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, TestInput> _lastByTopic = [];
    private readonly Queue<string> _scopes = new();
    private readonly Queue<TestInput> _recent = new();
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
            var input = new TestInput(partition, _count, ScopeOf(partition.Topic)) { IsTopicRead = _lastByTopic.GetValueOrDefault(partition.Topic)?.IsTopicRead ?? false };
            _lastByTopic[partition.Topic] = input;
            if (_recent.Count == Limit)
            {
                _recent.Dequeue();
            }

            _recent.Enqueue(input);
            return input;
        }
    }

    /// <summary>Notes that a client has got the records from one offset up to another, exclusively.</summary>
    public void NoteFetch(TopicPartition partition, long from, long until)
    {
        lock (_lock)
        {
            if (!_lastByTopic.TryGetValue(partition.Topic, out TestInput? input))
            {
                return;
            }

            input.IsTopicRead = true;
            if (input.Partition == partition)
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

    /// <summary>The last record for each other topic of the same scope, the newest first.</summary>
    public List<TestInput> ListLastBeside(string topic)
    {
        lock (_lock)
        {
            string? scope = ScopeOf(topic);
            return [.. _lastByTopic.Values.Where(input => input.Partition.Topic != topic && input.Scope == scope).OrderByDescending(input => input.Number)];
        }
    }

    /// <summary>The last 100 stored records for other topics of the same scope, the newest first. Null stands for a shared topic.</summary>
    public List<TestInput> ListRecentBeside(string? topic)
    {
        lock (_lock)
        {
            string? scope = ScopeOf(topic ?? "");
            IEnumerable<TestInput> beside = _recent.Where(input => input.Partition.Topic != topic && input.Scope == scope);
            return [.. beside.Where(input => input.Offset is not null).Reverse().Take(MaxListed)];
        }
    }

    /// <summary>Whether a client has fetched a stored record; null if that is unknown, because its topic has had a later input.</summary>
    public bool? WasFetched(TestInput input)
    {
        if (input.UnreadOffset is null)
        {
            return true;
        }

        lock (_lock)
        {
            return _lastByTopic.GetValueOrDefault(input.Partition.Topic) == input ? false : null;
        }
    }

    /// <summary>Whether a topic is shared, or in the scope of another topic.</summary>
    public bool IsInReach(string topic, string? other)
    {
        lock (_lock)
        {
            return ScopeOf(topic) is not { } scope || scope == ScopeOf(other ?? "");
        }
    }

    /// <summary>Forgets the records, at the end of a test or at a restore.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            _lastByTopic.Clear();
            _recent.Clear();
        }
    }

    private string? ScopeOf(string topic) => _scopes.FirstOrDefault(suffix => topic.Contains(suffix, StringComparison.Ordinal));
}
