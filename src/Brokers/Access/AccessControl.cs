using System.Net;
using Compat.Brokers.Requests;
using Compat.Brokers.Security;
using Compat.Brokers.Transport;
using Compat.Platform.Network;
using Compat.Replication.Metadata;
using Compat.Wire;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Access;

/// <summary>The state that all authorization checks share: the authorizer, the metadata and the log of denials.</summary>
internal sealed partial class AccessControl(Authorizer authorizer, Func<MetadataImage> image, bool createsTopics, TimeProvider time, ILogger<AccessControl> logger)
{
    /// <summary>Limits the warnings for one request, so that it does not use up the warnings for the client's next requests.</summary>
    internal const int WarningsPerRequest = 5;

    private readonly WarningLimiter _warnings = new(time);
    private readonly ILogger _logger = logger;

    public Authorizer Authorizer => authorizer;

    public MetadataImage Image => image();

    /// <summary>auto.create.topics.enable.</summary>
    public bool CreatesTopics => createsTopics;

    /// <summary>Logs a denial, within the limits of <see cref="WarningLimiter"/> for each user at an address.</summary>
    public void LogDenial(RequestContext context, AclOperation operation, AclResourceType type, string name)
    {
        IPAddress address = context.Connection.RemoteEndPoint.Address;
        Principal principal = context.Connection.Principal;
        if (name.Length > Authorizer.LongestName)
        {
            name = $"{name[..Authorizer.LongestName]}...";
        }

        if (context.Denials == 0)
        {
            context.DeniedOperation = operation;
        }

        LogLevel level = context.Denials++ < WarningsPerRequest ? _warnings.LevelOf(address, $"{operation} {type} {name}", principal) : LogLevel.Debug;
        WriteDenial(level, principal, address, operation, type, name, context.ApiKey);
    }

    [LoggerMessage(Message = "{Principal} at {Address} lacks the right {Operation} on {Type} {Name}, which {Api} needs")]
    private partial void WriteDenial(LogLevel level, Principal principal, IPAddress address, AclOperation operation, AclResourceType type, string name, ApiKey api);
}
