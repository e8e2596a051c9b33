using System.Net;
using System.Net.Sockets;
using Compat.Checking.Inputs;
using Compat.Checking.Sending;

namespace Compat.Checking.Tests.Inputs;

public sealed class HttpCallerTests
{
    [Fact]
    public async Task Request_has_the_method_the_id_and_the_escaped_key()
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var caller = new HttpCaller(new Uri($"http://{server.LocalEndpoint}/{{key}}/orders/{{uuid}}"), HttpMethod.Put);
        var samples = new Samples("requests.jsonl", """{"key": "a/b?", "value": "paid"}""", needsIds: false);
        var values = new InputIds(new Random(1)).Of(0);

        Task<CallResult> call = caller.CallAsync(samples.Copy(0, values), values, cancellation);

        using TcpClient connection = await server.AcceptTcpClientAsync(cancellation);
        using var request = new StreamReader(connection.GetStream());
        Assert.Equal($"PUT /a%2Fb%3F/orders/{values.Uuid} HTTP/1.1", await request.ReadLineAsync(cancellation));
        await connection.GetStream().WriteAsync("HTTP/1.1 204 No Content\r\n\r\n"u8.ToArray(), cancellation);
        Assert.Equal(CallOutcome.Accepted, (await call).Outcome);
    }

    [Fact]
    public async Task Reason_of_a_refusal_is_one_short_line_without_control_characters()
    {
        using var body = new StringContent($"currency\r\n  is\u001brequired {new string('x', 100_000)}");

        string reason = await ResponseExcerpt.ReadAsync(body, TestContext.Current.CancellationToken);

        Assert.Matches(@"^currency is required x{1,600}\.\.\.$", reason);
    }
}
