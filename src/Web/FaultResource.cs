using Compat.Brokers.Faults;
using Microsoft.AspNetCore.Http;

namespace Compat.Web;

/// <summary>A broker's faults over HTTP. GET lists them, POST adds one, and DELETE removes all of them, or one whose id follows the path.</summary>
/// <param name="faults">The list.</param>
/// <param name="broker">The broker's id if other brokers share the list; null otherwise. Its port concerns only the faults that it suffers.</param>
internal sealed class FaultResource(FaultList faults, int? broker)
{
    public const string Root = "/faults";

    public Task AnswerAsync(HttpContext context)
    {
        (string path, HttpResponse response) = (context.Request.Path.Value!, context.Response);
        switch (context.Request.Method, path)
        {
            case ("GET" or "HEAD", Root):
                return SendAllAsync(response);
            case ("POST", Root):
                return AddAsync(context.Request.Body, response);
            case ("DELETE", Root):
                List().ForEach(faults.Remove);
                return SendAllAsync(response);
            case (_, Root):
                return response.SendErrorAsync(StatusCodes.Status405MethodNotAllowed, "GET, POST and DELETE are possible");
            case ("DELETE", _) when int.TryParse(path.AsSpan(Root.Length + 1), out int id) && List().Find(each => each.Id == id) is { } fault:
                faults.Remove(fault);
                return SendAllAsync(response);
            default:
                return response.SendErrorAsync(StatusCodes.Status404NotFound, $"there is no {path}; GET {Root} lists the faults");
        }
    }

    private List<Fault> List() => [.. faults.All.Where(fault => broker is null || (fault.Broker ?? broker) == broker)];

    private Task AddAsync(Stream body, HttpResponse response)
    {
        Fault fault;
        try
        {
            fault = FaultDocument.Read(body, broker);
            faults.Add(fault);
        }
        catch (Exception e) when (e is FormatException or ArgumentException or InvalidOperationException)
        {
            return response.SendErrorAsync(StatusCodes.Status400BadRequest, e.Message);
        }

        return response.SendJsonAsync(StatusCodes.Status201Created, writer => FaultDocument.Write(writer, fault));
    }

    private Task SendAllAsync(HttpResponse response) => response.SendJsonAsync(StatusCodes.Status200OK, writer =>
    {
        writer.WriteStartArray();
        List().ForEach(fault => FaultDocument.Write(writer, fault));
        writer.WriteEndArray();
    });
}
