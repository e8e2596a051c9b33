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
