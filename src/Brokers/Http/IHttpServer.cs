namespace Compat.Brokers.Http;

/// <summary>Serves HTTP on connections that the broker has accepted. src/Web implements it, so that this project does not depend on ASP.NET Core.</summary>
public interface IHttpServer : IAsyncDisposable
{
    /// <summary>Answers the requests of a connection. The task completes when the server no longer uses the connection's pipes.</summary>
    Task ServeAsync(HttpConnection connection);
}
