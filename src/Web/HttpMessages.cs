using System.Net;
using System.Runtime.InteropServices;
using Compat.Platform.Network;
using Compat.Wire.Messages;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Compat.Web;

/// <summary>Converts between HTTP and messages in memory, which can be repeated and forwarded.</summary>
internal static class HttpMessages
{
    /// <summary>The message for an authenticated request. Credentials are not forwarded.</summary>
    public static ForwardHttpRequest ToMessage(HttpContext context, ReadOnlyMemory<byte> body, Principal principal, IPAddress client)
    {
        IHttpRequestFeature request = context.Features.GetRequiredFeature<IHttpRequestFeature>();
        request.Headers.Remove("Authorization");
        request.Headers.Remove("Cookie");
        return new ForwardHttpRequest
        {
            Method = request.Method,
            Target = request.RawTarget,
            Headers = ToList(request.Headers),
            Body = body,
            User = principal.Name,
            ClientAddress = client.GetAddressBytes(),
        };
    }

    /// <summary>A context for the request, whose response is written to <paramref name="output"/>.</summary>
    public static HttpContext ToContext(ForwardHttpRequest message, MemoryStream output)
    {
        ArraySegment<byte> body = MemoryMarshal.TryGetArray(message.Body, out ArraySegment<byte> array) ? array : message.Body.ToArray();
        var request = new HttpRequestFeature
        {
            Method = message.Method,
            RawTarget = message.Target,
            Body = new MemoryStream(body.Array!, body.Offset, body.Count, writable: false),
        };
        CopyHeaders(message.Headers, request.Headers);
        request.Headers.ContentLength = body.Count;
        var features = new FeatureCollection(initialCapacity: 6);
        features.Set<IHttpRequestFeature>(request);
        features.Set<IHttpResponseFeature>(new HttpResponseFeature());
        features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(output));
        return new DefaultHttpContext(features);
    }

    /// <summary>The message for a completed response.</summary>
    public static ForwardHttpResponse ToMessage(HttpResponse response, MemoryStream output) =>
        new() { Status = response.StatusCode, Headers = ToList(response.Headers), Body = output.GetBuffer().AsMemory(0, (int)output.Length) };

    /// <summary>Sends a response. If <paramref name="maxBytes"/> cuts the body, Kestrel closes the connection after it.</summary>
    public static Task SendAsync(HttpResponse response, ForwardHttpResponse message, int maxBytes = int.MaxValue)
    {
        response.StatusCode = message.Status;
        CopyHeaders(message.Headers, response.Headers);
        if (message.Body.IsEmpty)
        {
            return Task.CompletedTask;
        }

        response.ContentLength = message.Body.Length;
        return response.Body.WriteAsync(message.Body[..Math.Min(maxBytes, message.Body.Length)]).AsTask();
    }

    private static List<string> ToList(IHeaderDictionary headers)
    {
        var list = new List<string>(2 * headers.Count);
        foreach ((string name, StringValues values) in headers)
        {
            list.Add(name);
            list.Add(values.ToString());
        }

        return list;
    }

    private static void CopyHeaders(List<string> list, IHeaderDictionary headers)
    {
        for (int index = 0; index + 1 < list.Count; index += 2)
        {
            headers[list[index]] = list[index + 1];
        }
    }
}
