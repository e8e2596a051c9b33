using System.Text.Json;
using Compat.Brokers.Http;
using static Compat.Brokers.Http.HttpPage;

namespace Compat.Brokers.Faults;

/// <summary>
/// The faults of a broker over HTTP: GET shows them, POST adds one, DELETE removes all or, with a number behind the path, one.
/// </summary>
internal sealed class FaultResource(FaultList faults) : IHttpResource
{
    private const string Root = "/faults";

    private readonly Lock _lock = new();
    private readonly Dictionary<int, Fault> _byId = [];
    private int _lastId;

    /// <inheritdoc/>
    public bool Owns(string path) => path == Root || path.StartsWith(Root + "/", StringComparison.Ordinal);

    /// <inheritdoc/>
    public HttpPage Answer(HttpRequestLine request)
    {
        lock (_lock)
        {
            return (request.Method, Id(request.Path)) switch
            {
                ("GET" or "HEAD", null) when request.Path == Root => Json("200 OK", WriteAll),
                ("POST", null) when request.Path == Root => Add(request.Body),
                ("DELETE", null) when request.Path == Root => RemoveAll(),
                ("DELETE", { } id) when _byId.Remove(id, out Fault? fault) => Remove(fault),
                (_, null) when request.Path == Root => Error("405 Method Not Allowed", "GET, POST and DELETE are possible"),
                _ => Error("404 Not Found", $"there is no {request.Path}; GET {Root} lists the faults"),
            };
        }
    }

    private static int? Id(string path) => path.Length > Root.Length + 1 && int.TryParse(path.AsSpan(Root.Length + 1), out int id) ? id : null;

    private HttpPage Add(ReadOnlyMemory<byte> body)
    {
        try
        {
            Fault fault = FaultDocument.Read(body);
            faults.Add(fault);
            int id = ++_lastId;
            _byId[id] = fault;
            if (_byId.Count > FaultList.Limit)
            {
                // Others were over, and have made room.
                HashSet<Fault> kept = [.. faults.All];
                foreach (int old in _byId.Where(pair => !kept.Contains(pair.Value)).Select(pair => pair.Key).ToArray())
                {
                    _byId.Remove(old);
                }
            }

            return Json("201 Created", writer => FaultDocument.Write(writer, id, fault));
        }
        catch (Exception e) when (e is FormatException or ArgumentException or InvalidOperationException)
        {
            return Error("400 Bad Request", e.Message);
        }
    }

    private HttpPage Remove(Fault fault)
    {
        faults.Remove(fault);
        return Json("200 OK", WriteAll);
    }

    private HttpPage RemoveAll()
    {
        _byId.Clear();
        faults.Clear();
        return Json("200 OK", WriteAll);
    }

    private void WriteAll(Utf8JsonWriter writer)
    {
        KeyValuePair<int, Fault>[] all;
        lock (_lock)
        {
            all = [.. _byId];
        }

        writer.WriteStartArray();
        foreach ((int id, Fault fault) in all)
        {
            FaultDocument.Write(writer, id, fault);
        }

        writer.WriteEndArray();
    }
}
