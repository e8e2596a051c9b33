using Compat.Wire.Messages;

namespace Compat.Wire.Tests.Messages;

public class LargeResponseTests
{
    private const short Version = 4;
    private const int Topics = 10_000;
    private const int Settings = 40;

    [Fact]
    public void DescribeConfigs_of_10000_topics_exceeds_the_request_limit_and_is_read_as_a_response()
    {
        var topic = new DescribeConfigsResponse.DescribeConfigsResult { ResourceName = "orders" };
        for (int i = 0; i < Settings; i++)
        {
            topic.Configs.Add(new() { Name = "retention.ms", Value = "-1" });
        }

        byte[] frame = MessageCodec.Encode(new DescribeConfigsResponse { Results = [.. Enumerable.Repeat(topic, Topics)] }, Version);

        Assert.Throws<WireFormatException>(() => Read(new WireReader(frame)));
        Assert.Equal(Topics * Settings, Read(WireReader.ForClusterData(frame)).Results.Sum(result => result.Configs.Count));
    }

    private static DescribeConfigsResponse Read(WireReader reader) => DescribeConfigsResponse.Read(ref reader, Version);
}
