namespace Compat.Wire;

/// <summary>An error in a response, with the topic, partition and group of its enclosing structures.</summary>
public sealed class ResponseError
{
    /// <summary>Beyond this many errors of one response, only those with a new code are listed.</summary>
    public const int Limit = 64;

    /// <summary>The error.</summary>
    public ErrorCode Code { get; init; }

    /// <summary>The message beside it; null if there is none.</summary>
    public string? Message { get; init; }

    /// <summary>The topic's name; null if the response has none, or only its id.</summary>
    public string? Topic { get; init; }

    /// <summary>The topic's id; zero if the response has none.</summary>
    public Uuid TopicId { get; init; }

    /// <summary>The partition; -1 if the response has none.</summary>
    public int Partition { get; init; }

    /// <summary>The group; null if the response has none.</summary>
    public string? Group { get; init; }

    internal static void Add(ref List<ResponseError>? errors, ErrorCode code, string? message, string? topic, Uuid topicId, int partition, string? group)
    {
        errors ??= [];
        if (errors.Count < Limit || !ResponseErrors.Has(errors, code))
        {
            errors.Add(new() { Code = code, Message = NullIfEmpty(message), Topic = NullIfEmpty(topic), TopicId = topicId, Partition = partition, Group = NullIfEmpty(group) });
        }
    }

    private static string? NullIfEmpty(string? text) => text is { Length: > 0 } ? text : null;
}

/// <summary>Finds the errors of a response. A response without errors costs no allocation.</summary>
public static class ResponseErrors
{
    /// <summary>The errors anywhere in the response, in its order; null if there is none.</summary>
    public static List<ResponseError>? FindErrors(this IResponse response)
    {
        List<ResponseError>? errors = null;
        response.ListErrors(ref errors);
        return errors;
    }

    /// <summary>True when the response or a part of it has the error.</summary>
    public static bool HasError(this IResponse response, ErrorCode error) => response.FindErrors() is { } errors && Has(errors, error);

    internal static bool Has(List<ResponseError> errors, ErrorCode code)
    {
        for (int i = errors.Count - 1; i >= 0; i--)
        {
            if (errors[i].Code == code)
            {
                return true;
            }
        }

        return false;
    }
}
