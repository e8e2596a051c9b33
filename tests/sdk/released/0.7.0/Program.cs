// Tests as a user of 0.7.0 wrote them. Do not adapt them to a later release.
using System.Diagnostics;
using Compat.Testing;

await using (TestKafka kafka = await TestKafka.StartAsync(new() { WarningsAsErrors = true }))
{
    await kafka.CreateTopicAsync("prices");
    for (int test = 0; test < 2; test++)
    {
        using var application = Process.Start("sh", $"application.sh {kafka.BootstrapServers} keys");
        await application.WaitForExitAsync();
        await kafka.Topic("prices").ShouldHaveAsync(10);
        await kafka.ResetAsync();
    }
}

try
{
    await using TestKafka kafka = await TestKafka.StartAsync(new() { WarningsAsErrors = true });
    kafka.Faults.OnProduce("misspelt").Drop();
}
catch (Exception e) when (e.Message.Contains("misspelt"))
{
    return;
}

throw new InvalidOperationException("A fault that never hit did not fail the test.");
