using Compat.Brokers.Requests;

namespace Compat.Brokers.Faults;

/// <summary>A request that was already being processed when its fault was added. The fault affects only its response.</summary>
internal sealed class LateFaultyRequest(Fault fault, ApiHandler handler, object request, TimeProvider time)
    : FaultyRequest(fault, handler, request, time);
