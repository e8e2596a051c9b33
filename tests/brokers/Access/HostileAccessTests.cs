using Compat.Brokers.Access;
using Compat.Brokers.Requests;
using Compat.Brokers.Tests.Hostile;
using Compat.Brokers.Tests.Transport;
using Compat.Wire;

namespace Compat.Brokers.Tests.Access;

/// <summary>Requests that no client would make, from clients that may do nothing and from some that may do all.</summary>
public class HostileAccessTests
{
    private const int RequestsOfAVersion = 20;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Every_check_answers_whatever_is_asked(bool isAllowed)
    {
        await using EchoBroker broker = await EchoBroker.StartAsync();
        if (isAllowed)
        {
            await broker.SetRulesAsync([.. Enum.GetValues<AclResourceType>().Where(type => (int)type > 1).Select(type => (type, (AclOperation)2, true))]);
        }

        var filler = new RequestFiller(new Random(23));
        List<string> wrong = [];
        foreach (ApiHandler handler in broker.Handlers.All)
        {
            Type type = RequestFiller.Requests.Single(request => request.Key == handler.Key).Type;
            for (int i = 0; i < RequestsOfAVersion * (handler.MaxVersion - handler.MinVersion + 1); i++)
            {
                short version = (short)(handler.MinVersion + (i / RequestsOfAVersion));
                if (RequestFiller.TryEncode(handler.Key, version, filler.Make(type)) is not { } frame)
                {
                    continue;
                }

                using TestClient client = await broker.ConnectAsync();
                await client.SendAsync(frame);
                // A producer that waits for no answer is refused by the end of its connection.
                if (await client.ReadFrameAsync() is null && handler.Key != ApiKey.Produce)
                {
                    wrong.Add($"{handler.Key} v{version}: {broker.Log}");
                    break;
                }
            }
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    [Fact]
    public async Task A_list_of_millions_is_checked_in_one_pass()
    {
        List<int> items = [.. Enumerable.Range(0, 3_000_000)];

        var denied = await Task.Run(() => AccessChecks.RemoveDenied(items, item => item % 2 == 0 ? ErrorCode.None : ErrorCode.TopicAuthorizationFailed)).WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);

        Assert.Equal((1_500_000, 1_500_000), (items.Count, denied.Count));
    }
}
