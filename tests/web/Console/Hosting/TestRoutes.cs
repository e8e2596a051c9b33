using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Compat.Web.Console.Api;
using Compat.Web.Console.Hosting;
using Compat.Wire;

namespace Compat.Web.Tests.Console.Hosting;

/// <summary>A console with the test's routes instead of those of the areas.</summary>
internal static class TestRoutes
{
    public static Task<ConsoleFixture> StartAsync(int brokers, string[] settings, Action<RouteTable> add) => ConsoleFixture.StartAsync(brokers, settings, options => options with
    {
        CreateConsole = host =>
        {
            var routes = new RouteTable(host);
            IndexRoute.Add(routes);
            add(routes);
            return new ConsoleSite(routes);
        },
    });

    public static JsonTypeInfo<T> TypeOf<T>() => (JsonTypeInfo<T>)JsonSerializerOptions.Web.GetTypeInfo(typeof(T));

    public static Task ReplyWithAsync<T>(this ConsoleCall call, T reply) => call.ReplyAsync(reply, TypeOf<T>());

    /// <summary>Adds an endless stream without rows. With <c>topic=T</c> it needs Read on that topic.</summary>
    public static void AddStream(RouteTable routes) => routes.Get("stream", async call =>
    {
        RowStream rows = call.StartRows(() => call.QueryAll("topic").ForEach(topic => call.Caller.DemandTopic(AclOperation.Read, topic)));
        while (true)
        {
            await rows.WaitAsync(20);
        }
    });
}
