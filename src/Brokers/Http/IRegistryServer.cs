using Compat.Wire.Messages;

namespace Compat.Brokers.Http;

/// <summary>The schema registry of one broker. src/Web implements it.</summary>
public interface IRegistryServer : IHttpServer
{
    /// <summary>Answers a request that another broker has authenticated and forwarded. It is not forwarded again.</summary>
    Task<ForwardHttpResponse> AnswerForwardedAsync(ForwardHttpRequest request, CancellationToken cancellation);

    /// <summary>Answers a request of the console, on whichever broker leads the registry's topic.</summary>
    Task<ForwardHttpResponse> AnswerAsync(ForwardHttpRequest request, CancellationToken cancellation);

    /// <summary>The number of HTTP responses whose status starts with the given digit.</summary>
    long CountResponses(int firstDigit);
}
