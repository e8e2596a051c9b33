// An app host with one service. The same program is that service, which saves a project.
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Compat.Aspire;
using Microsoft.Extensions.Configuration;
using Projects;

if (args is ["billing"])
{
    await BillingService.RunAsync();
    return;
}

IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(args);
// recipe
IResourceBuilder<IResourceWithConnectionString> kafka = builder.Configuration.GetConnectionString("kafka") is null
    ? builder.AddCompatKafka() : builder.AddConnectionString("kafka");
// end
builder.AddExecutable("billing", "dotnet", AppContext.BaseDirectory, typeof(AppHost).Assembly.Location, "billing")
    .WithEnvironment("IDEMPOTENCE", () => builder.Configuration["Idempotence"] ?? "true")
    .WithReference(kafka)
    .WaitFor(kafka);
await builder.Build().RunAsync();
