using Compat.Brokers.Faults;
using Microsoft.AspNetCore.Http;

namespace Compat.Web;

/// <summary>A broker's faults over HTTP. GET lists them, POST adds one, and DELETE removes all of them, or one whose id follows the path.</summary>
internal sealed class FaultResource(FaultList faults)
{
    public const string Root = "/faults";

    private readonly Lock _lock = new();
    private readonly Dictionary<int, Fault> _byId = [];
    private int _lastId;

    public Task AnswerAsync(HttpContext context)
    {
        (string path, HttpResponse response) = (context.Request.Path.Value!, context.Response);
        lock (_lock)
        {
            switch (context.Request.Method, path)
            {
                case ("GET" or "HEAD", Root):
                    return SendAllAsync(response);
                case ("POST", Root):
                    return AddAsync(context.Request.Body, response);
                case ("DELETE", Root):
                    _byId.Clear();
                    faults.Clear();
                    return SendAllAsync(response);
                case (_, Root):
                    return response.SendErrorAsync(StatusCodes.Status405MethodNotAllowed, "GET, POST and DELETE are possible");
                case ("DELETE", _) when int.TryParse(path.AsSpan(Root.Length + 1), out int id) && _byId.Remove(id, out Fault? fault):
                    faults.Remove(fault);
                    return SendAllAsync(response);
                default:
                    return response.SendErrorAsync(StatusCodes.Status404NotFound, $"there is no {path}; GET {Root} lists the faults");
            }
        }
    }

    private Task AddAsync(Stream body, HttpResponse response)
    {
        Fault fault;
        try
        {
            fault = FaultDocument.Read(body);
            faults.Add(fault);
        }
        catch (Exception e) when (e is FormatException or ArgumentException or InvalidOperationException)
        {
            return response.SendErrorAsync(StatusCodes.Status400BadRequest, e.Message);
        }

        _byId[++_lastId] = fault;
        if (_byId.Count > FaultList.Limit)
        {
            // The list has dropped finished faults to make room.
            HashSet<Fault> kept = [.. faults.All];
            foreach (int old in _byId.Keys.Where(id => !kept.Contains(_byId[id])).ToArray())
            {
                _byId.Remove(old);
            }
        }

        return response.SendJsonAsync(StatusCodes.Status201Created, writer => FaultDocument.Write(writer, _lastId, fault));
    }

    private Task SendAllAsync(HttpResponse response) => response.SendJsonAsync(StatusCodes.Status200OK, writer =>
    {
        writer.WriteStartArray();
        foreach ((int id, Fault fault) in _byId)
        {
            FaultDocument.Write(writer, id, fault);
        }

        writer.WriteEndArray();
    });
}
