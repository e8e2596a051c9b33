using Compat.Brokers.Handlers;
using Compat.Brokers.Logging;
using Compat.Replication.Metadata;
using Compat.Wire;
using Compat.Wire.Messages;
using Microsoft.Extensions.Logging;

namespace Compat.Brokers.Tests.Configuration;

/// <summary>Changes of settings that name very many resources.</summary>
public class ManyResourcesTests
{
    [Fact]
    public async Task Repeated_logger_resources_are_found_in_one_pass()
    {
        // Logger resources need neither the controller nor the connection.
        var handler = new IncrementalAlterConfigsHandler(controller: null!, new LoggerLevels(LogLevel.Information), nodeId: 1);
        var request = new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                .. Enumerable.Range(0, 200_000).Append(7).Select(id =>
                    new IncrementalAlterConfigsRequest.AlterConfigsResource { ResourceType = (sbyte)ConfigResourceType.BrokerLogger, ResourceName = $"{id}" }),
            ],
        };

        IncrementalAlterConfigsResponse response = (await handler.HandleAsync(request, context: null!))!;

        Assert.Equal(["7", "7"], response.Responses.Where(result => result.ErrorMessage == "Each resource must appear at most once.").Select(result => result.ResourceName));
        Assert.Equal("1", Assert.Single(response.Responses, result => result.ErrorCode == ErrorCode.None).ResourceName);
    }
}
