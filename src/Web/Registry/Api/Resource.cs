using Compat.Schemas.Registry.Decisions;

namespace Compat.Web.Registry.Api;

/// <summary>Reads a request's parameters and body, outside the store's lock, and says what to do.</summary>
internal delegate Operation Handler(ApiRequest request);

/// <summary>Either a reply that needs no state, or what to run under the store's lock.</summary>
internal sealed class Operation(Reply? reply, Func<RegistryCall, Reply>? run, bool mayWrite)
{
    public Reply? Reply { get; private set; } = reply;

    public bool MayWrite => mayWrite;

    public void Run(RegistryCall call) => Reply = run!(call);
}

/// <summary>The handlers of one path.</summary>
internal sealed class Resource(Handler? get = null, Handler? post = null, Handler? put = null, Handler? delete = null)
{
    public string Methods => $"{(get is null ? "" : "GET, HEAD, ")}{(post is null ? "" : "POST, ")}{(put is null ? "" : "PUT, ")}{(delete is null ? "" : "DELETE, ")}OPTIONS";

    public Handler? HandlerOf(string method) => method switch { "GET" or "HEAD" => get, "POST" => post, "PUT" => put, "DELETE" => delete, _ => null };
}
