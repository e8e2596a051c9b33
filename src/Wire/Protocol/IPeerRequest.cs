namespace Compat.Wire.Messages;

/// <summary>A request that only a broker of the same cluster may send.</summary>
public interface IPeerRequest
{
    /// <summary>The id of the sending broker.</summary>
    int SenderId { get; set; }

    /// <summary>The secret that the sender uses for this receiver, and confirms in ConfirmPeer.</summary>
    Uuid Token { get; set; }
}

public partial class ForwardHttpRequest : IPeerRequest;

public partial class ForwardKafkaRequest : IPeerRequest;

public partial class DescribeClientsRequest : IPeerRequest;

public partial class ReportGroupsRequest : IPeerRequest;

public partial class CountBacklogsRequest : IPeerRequest;

public partial class ConfirmShareStateRequest : IPeerRequest;

public partial class ReportCompactionRequest : IPeerRequest;
