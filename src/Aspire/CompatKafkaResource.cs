using Aspire.Hosting.ApplicationModel;

namespace Compat.Aspire;

/// <summary>A Compat broker that an Aspire app host runs. Its connection string is what clients take as <c>bootstrap.servers</c>.</summary>
/// <param name="name">The name of the resource.</param>
/// <param name="command">The program: a path, or a name that is found by PATH.</param>
/// <param name="workingDirectory">Where it is started.</param>
public sealed class CompatKafkaResource(string name, string command, string workingDirectory)
    : ExecutableResource(name, command, workingDirectory), IResourceWithConnectionString
{
    internal const string KafkaEndpointName = "kafka";
    internal const string HttpEndpointName = "http";
    internal const string SchemaRegistryEndpointName = "schema-registry";

    /// <summary>Where clients reach the broker.</summary>
    public EndpointReference KafkaEndpoint => new(this, KafkaEndpointName);

    /// <summary>Where <c>/health/ready</c> and <c>/metrics</c> are.</summary>
    public EndpointReference HttpEndpoint => new(this, HttpEndpointName);

    /// <summary>The schema registry. Its URL is what serializers take as <c>schema.registry.url</c>.</summary>
    public EndpointReference SchemaRegistryEndpoint => new(this, SchemaRegistryEndpointName);

    /// <inheritdoc/>
    public ReferenceExpression ConnectionStringExpression => ReferenceExpression.Create($"{KafkaEndpoint.Property(EndpointProperty.HostAndPort)}");
}
