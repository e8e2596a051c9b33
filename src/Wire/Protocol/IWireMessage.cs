namespace Compat.Wire;

/// <summary>A message of the protocol, or a record in its notation.</summary>
public interface IWireMessage
{
    /// <summary>Writes the message in a version.</summary>
    /// <exception cref="InvalidOperationException">The version is unsupported, or it cannot carry a field that is set.</exception>
    void Write(ref WireWriter writer, short version);
}

/// <summary>A message whose class is known.</summary>
public interface IWireMessage<TSelf> : IWireMessage
    where TSelf : IWireMessage<TSelf>
{
    /// <summary>The first version of the message.</summary>
    static abstract short LowestVersion { get; }

    /// <summary>The last version of the message.</summary>
    static abstract short HighestVersion { get; }

    /// <summary>Reads the message in a version.</summary>
    /// <exception cref="WireFormatException">The version is unsupported, or the bytes are malformed.</exception>
    static abstract TSelf Read(ref WireReader reader, short version);
}

/// <summary>The request of an API.</summary>
public interface IRequest : IWireMessage
{
    /// <summary>The API's key.</summary>
    static abstract ApiKey Key { get; }

    /// <summary>The response that fails the whole request.</summary>
    IResponse ErrorResponse(short version, ErrorCode error, string? message = null);

    /// <summary>Adds the topics, groups and transactional ids that the request names in a version.</summary>
    void AddNames(RequestNames names, short version);
}

/// <summary>The request of an API whose response is known. It has no static members, so it can be a type argument.</summary>
public interface IRequest<TResponse> : IWireMessage
    where TResponse : IWireMessage<TResponse>
{
    /// <summary>The API's key.</summary>
    ApiKey RequestKey { get; }

    /// <summary>The response that fails the whole request.</summary>
    TResponse ErrorResponse(short version, ErrorCode error, string? message = null);
}

/// <summary>The response of an API.</summary>
public interface IResponse : IWireMessage
{
    /// <summary>The API's key.</summary>
    static abstract ApiKey Key { get; }

    /// <summary>Adds the errors anywhere in the response to a list, which the first error creates. See <see cref="ResponseErrors"/>.</summary>
    void ListErrors(ref List<ResponseError>? errors);

    /// <summary>How long the client has to wait before its next request; always 0 in a response without that field.</summary>
    int ThrottleTimeMs { get => 0; set { } }
}

/// <summary>A response that has an entry for each topic, group or other entry of its request.</summary>
/// <typeparam name="TEntry">The request's entry.</typeparam>
public interface IEntryResponse<TEntry>
{
    /// <summary>Adds the entry that fails an entry of the request, with all its partitions.</summary>
    void AddError(TEntry source, ErrorCode error, string? message = null);
}

/// <summary>A record of the metadata log.</summary>
public interface IMetadataRecord : IWireMessage
{
    /// <summary>The number that identifies the record type.</summary>
    short Type { get; }
}
