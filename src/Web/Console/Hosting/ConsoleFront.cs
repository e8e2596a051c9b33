using System.Text;
using Compat.Brokers.Hosting;
using Compat.Brokers.Http;
using Compat.Platform.Network;
using Compat.Web.Console.Api;
using Compat.Web.Console.Records;
using Compat.Wire;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using ConnectionInfo = Compat.Brokers.Transport.ConnectionInfo;

namespace Compat.Web.Console.Hosting;

/// <summary>Admits the console's HTTP requests: it checks their host, origin and user, reads the body, and passes them to the page's files or to the API.</summary>
internal sealed class ConsoleFront(ConsoleHost host, ConsoleRouter router) : IHttpApplication<HttpContext>
{
    /// <summary>The largest upload leaves room for smaller ones.</summary>
    private const int BodyMemoryBytes = SendRoutes.MaxBodyBytes + (32 << 20);

    private readonly BrowserRules _browsers = new(CrossSiteGuard.For(host.Options.Config, host.AdvertisedHosts));
    private readonly PageFiles _page = new();
    private readonly BodyMemory _bodyMemory = new(BodyMemoryBytes);

    /// <inheritdoc/>
    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    /// <inheritdoc/>
    public async Task ProcessRequestAsync(HttpContext context)
    {
        // The thread that received the request also receives those of Kafka clients.
        await Task.Yield();
        HttpConnection connection = context.Features.GetRequiredFeature<HttpConnection>();
        HttpRequest request = context.Request;
        request.IsHttps = connection.IsTls;
        BrowserRules.AddHeaders(context.Response.Headers);

        // A read ends when its client closes the connection. A change is completed.
        context.RequestAborted = request.Method is "GET" or "HEAD" ? connection.Closed : connection.Aborted;
        bool isForPerson = false;
        try
        {
            var target = new RequestTarget(context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
            isForPerson = target.ApiPath is null && request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal);
            _browsers.Check(request, isApi: target.ApiPath is not null);
            Principal principal = await AuthenticateAsync(context, connection.Listener!);
            if (target.ApiPath is null)
            {
                await _page.SendAsync(context, target, () => host.NoteMisdirected(connection.Listener!));
                return;
            }

            await CallAsync(context, connection, target, principal);
        }
        catch (Exception e)
        {
            if (context.Response.HasStarted || context.RequestAborted.IsCancellationRequested)
            {
                // A download that is cut off must not look complete.
                context.Abort();
                return;
            }

            if (isForPerson && e is ConsoleException refusal)
            {
                await SendAsTextAsync(context.Response, refusal);
                return;
            }

            await router.SendErrorAsync(context.Response, e);
        }
        finally
        {
            connection.IsBusy = false;
        }
    }

    /// <inheritdoc/>
    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }

    /// <summary>A browser shows this response in place of the page, as after a failed login.</summary>
    private static Task SendAsTextAsync(HttpResponse response, ConsoleException refusal)
    {
        string text = refusal.Status == StatusCodes.Status401Unauthorized
            ? $"You are not logged in.\n{refusal.Message}\nReload this page to try again.\n"
            : $"{refusal.Message}\n";
        return response.SendAsync(refusal.Status, "text/plain; charset=utf-8", Encoding.UTF8.GetBytes(text));
    }

    /// <summary>Checks the rights that the path shows, for the routes that take records. Their handlers check the rest.</summary>
    private static Task AdmitUploadAsync(Caller caller, RequestTarget target)
    {
        switch (target.ApiPath)
        {
            case ["topics", var topic, "records"]:
                caller.DemandTopic(AclOperation.Write, topic);
                break;
            case ["topics", var source, "records", _, _, "resend"]:
                caller.DemandTopic(AclOperation.Read, source);

                // The body may name another topic.
                if (!caller.MayAny(AclOperation.Write, AclResourceType.Topic))
                {
                    caller.DemandTopic(AclOperation.Write, source);
                }

                break;
        }

        return Task.CompletedTask;
    }

    private async Task CallAsync(HttpContext context, HttpConnection connection, RequestTarget target, Principal principal)
    {
        ConsoleRoute route = router.Find(context, target, isForwarded: false);
        if (route.Method != "GET")
        {
            BrowserRules.DemandJson(context.Request);
        }

        ConnectionInfo listener = connection.Listener!;
        var caller = new Caller(host, principal, listener.RemoteEndPoint.Address);
        using var body = new RequestBody(_bodyMemory, () => AdmitUploadAsync(caller, target));
        try
        {
            if (!await body.TryReadAsync(context.Request, connection, route.MaxBodyBytes, host.Time))
            {
                throw new ConsoleException(413, "REQUEST_TOO_LARGE", $"The body exceeds this route's limit of {route.MaxBodyBytes} bytes. Send it in several requests.");
            }
        }
        catch (IOException e)
        {
            throw ConsoleException.BadRequest($"The body cannot be read: {e.Message}");
        }

        if (!body.Bytes.IsEmpty)
        {
            // The body's last bytes have resumed this method on the receiving thread.
            await Task.Yield();
        }

        connection.IsBusy = true;
        if (host.HasReadQuotas && route.Method == "GET" && route.Segments.Contains("records"))
        {
            context.Response.Body = new MeteredBody(context.Response.Body, host, principal, context.RequestAborted);
        }

        await router.RunAsync(route, new ConsoleCall(context, target, route, router.Routes, caller)
        {
            Connection = listener,
            Body = body.Bytes,
            CheckLoginAsync = () => AuthenticateAsync(context, listener),
        });
    }

    /// <summary>The user that a Kafka client of the listener would be with the same credentials. Throws status 401 if there is none.</summary>
    private async Task<Principal> AuthenticateAsync(HttpContext context, ConnectionInfo listener)
    {
        if (host.LoginsOf(listener) is not { } logins)
        {
            return listener.Principal;
        }

        if ((string?)context.Request.Headers.Authorization is { } authorization)
        {
            if (await logins.CheckAsync(authorization, context.RequestAborted) is { } principal)
            {
                return principal;
            }

            host.NoteFailedLogin(listener.RemoteEndPoint, listener.ListenerName);
        }

        // A browser asks for a password if it gets the Basic challenge, so a listener that would refuse every password must not send it.
        if (!context.Response.HasStarted)
        {
            context.Response.Headers.WWWAuthenticate = $"{(logins.TakesPasswords ? "Basic" : "Bearer")} realm=\"Kafka\", charset=\"UTF-8\"";
        }

        string name = listener.ListenerName;
        string advice = logins switch
        {
            { TakesPasswords: true } => $"Log in as a user of the listener {name}, with curl -u USER:PASSWORD or in the browser's dialog.",
            { TakesTokens: true } => $"Send an OAuth token of the listener {name} in the header Authorization: Bearer TOKEN.",
            { HasOnlyKerberos: true } =>
                $"The listener {name} has only Kerberos, and the console takes no tickets. Use a listener with another mechanism.",
            _ => $"The listener {name} has no TLS, so the console takes SCRAM passwords only from the broker's machine. "
                + "Use a SASL_SSL listener.",
        };
        throw new ConsoleException(401, "SASL_AUTHENTICATION_FAILED", advice);
    }
}
