using Compat.Brokers.Requests;
using Compat.Brokers.Transport;

namespace Compat.Brokers.Faults;

/// <summary>A request that was already being processed when its fault was added. The fault affects only its response.</summary>
internal sealed class LateFaultyRequest(Fault fault, Connection connection, ApiHandler handler, object request, TimeProvider time)
    : FaultyRequest(fault, connection, handler, request, time);
