namespace Compat.Images.Tests.Dialects;

public class OlderValuesTests
{
    [Theory]
    [InlineData("KAFKA_CONTROLLER_QUORUM_VOTERS=1@:9093", "controller.quorum.voters=1@localhost:9093", 0)]
    [InlineData("KAFKA_LOG_SEGMENT_BYTES=1024", "log.segment.bytes=1048576", 1)]
    [InlineData("KAFKA_CONFIG_PROVIDERS=file", "config.providers=", 0)]
    public void Only_the_image_adapts_them(string variable, string expected, int warnings)
    {
        var service = new Service("COMPAT_IMAGE=1", variable);

        service.Has(expected);
        Assert.Equal(warnings, service.Image.Warnings.Count);
        Assert.Contains(expected.Split('=')[0], new Service(variable).Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void A_placeholder_is_never_taken_for_a_password() => Assert.Contains(
        "config.providers", new Service("COMPAT_IMAGE=1", "KAFKA_CONFIG_PROVIDERS=file", "KAFKA_SSL_KEY_PASSWORD=${file:/secrets:key}").Refusal, StringComparison.Ordinal);
}
