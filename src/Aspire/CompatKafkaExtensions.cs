using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Compat.Aspire;

/// <summary>Adds the broker to an app host.</summary>
public static class CompatKafkaExtensions
{
    /// <summary>
    /// Runs a Kafka broker as a process of the app host. Whoever waits for it waits until it can serve. Environment variables are its settings:
    /// <c>WithEnvironment("KAFKA_NUM_PARTITIONS", "3")</c>.
    /// </summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The name of the resource, and of the connection string of those that refer to it.</param>
    /// <param name="port">The port for clients; a free one unless it is said.</param>
    /// <param name="dataDirectory">Keeps the data there; without it, the data ends with the broker.</param>
    /// <param name="command">The program: a path, or a name that is found by PATH.</param>
    public static IResourceBuilder<CompatKafkaResource> AddCompatKafka(
        this IDistributedApplicationBuilder builder, [ResourceName] string name = "kafka", int? port = null, string? dataDirectory = null, string command = "compat")
    {
        ArgumentNullException.ThrowIfNull(builder);
        var kafka = new CompatKafkaResource(name, command, builder.AppHostDirectory);
        if (builder.ExecutionContext.IsRunMode)
        {
            builder.Eventing.Subscribe<BeforeStartEvent>((start, _) =>
            {
                ProgramCheck.Run(kafka, start.Services);
                return Task.CompletedTask;
            });
        }

        // Clients come by Aspire's port the first time, and from then on by the broker's own: it tells each the address that a connection arrives at.
        return builder.AddResource(kafka)
            .WithEndpoint(port: port, scheme: "tcp", name: CompatKafkaResource.KafkaEndpointName)
            .WithUrlForEndpoint(CompatKafkaResource.KafkaEndpointName, endpoint => new ResourceUrlAnnotation { Url = $"http://{endpoint.Host}:{endpoint.Port}", DisplayText = "Console" })
            .WithHttpEndpoint(name: CompatKafkaResource.HttpEndpointName)
            .WithHttpEndpoint(name: CompatKafkaResource.SchemaRegistryEndpointName)
            .WithHttpHealthCheck("/health/ready", endpointName: CompatKafkaResource.HttpEndpointName)
            .WithEnvironment("KAFKA_LISTENERS", ReferenceExpression.Create($"PLAINTEXT://localhost:{kafka.KafkaEndpoint.Property(EndpointProperty.TargetPort)}"))
            .WithEnvironment("KAFKA_METRICS_HOST", "localhost")
            .WithEnvironment("KAFKA_METRICS_PORT", ReferenceExpression.Create($"{kafka.HttpEndpoint.Property(EndpointProperty.TargetPort)}"))
            .WithEnvironment(
                "KAFKA_SCHEMA_REGISTRY_LISTENERS", ReferenceExpression.Create($"http://localhost:{kafka.SchemaRegistryEndpoint.Property(EndpointProperty.TargetPort)}"))
            .WithArgs(context =>
            {
                if (dataDirectory is null)
                {
                    context.Args.Add("--ephemeral");
                }
                else
                {
                    context.Args.Add("--override");
                    context.Args.Add($"log.dirs={Path.GetFullPath(dataDirectory, builder.AppHostDirectory)}");
                }
            })
            .ExcludeFromManifest();
    }
}
