namespace Compat.Testing;

/// <summary>An expectation of a test was not met. The message describes the actual state.</summary>
public sealed class KafkaAssertionException : Exception
{
    /// <summary>Fails a test with a message.</summary>
    public KafkaAssertionException(string message)
        : base(message)
    {
    }

    internal KafkaAssertionException(string message, Exception? inner)
        : base(message, inner)
    {
    }
}
