using Compat.Replication.Controller;
using Compat.Wire;

namespace Compat.Coordination.Runtime;

/// <summary>The generated error responses, for the APIs that have their error code in the same place in all versions. Most decisions know no version.</summary>
internal static class Refusals
{
    /// <summary>The response that fails a whole request.</summary>
    public static TResponse Refuse<TResponse>(this IRequest<TResponse> request, ErrorCode error)
        where TResponse : IWireMessage<TResponse> => request.ErrorResponse(version: 0, error);

    /// <inheritdoc cref="Refuse{TResponse}(IRequest{TResponse}, ErrorCode)"/>
    public static TResponse Refuse<TResponse>(this IRequest<TResponse> request, ApiError error)
        where TResponse : IWireMessage<TResponse> => request.ErrorResponse(version: 0, error.Code, error.Message);
}
