using Compat.Wire.Messages;

namespace Compat.Brokers.Http;

/// <summary>The web console of one broker. src/Web implements it.</summary>
public interface IConsoleServer : IHttpServer
{
    /// <summary>Answers a request whose user a broker has authenticated.</summary>
    Task<ForwardHttpResponse> AnswerForwardedAsync(ForwardHttpRequest request, CancellationToken cancellation);
}
