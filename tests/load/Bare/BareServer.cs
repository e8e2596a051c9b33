using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Compat.Load.Bare;

/// <summary>
/// The least a broker can do, to hold a real one against: a blocking thread a connection receives each frame into one
/// buffer, checksums the records, writes them to a file and answers; whoever produces answers the waiting consumer.
/// Nothing is validated, nothing survives, and what a client asks beyond that gets no answer.
/// </summary>
internal sealed class BareServer : IDisposable
{
    private readonly LoopbackListener _listener;
    private readonly string _directory;
    private readonly int _partitions;
    private readonly bool _flushes;
    private readonly SslServerAuthenticationOptions? _tls;
    private readonly Dictionary<(string, int), BarePartition> _logs = [];

    /// <summary>Listens on a free loopback port and keeps its files in <paramref name="directory"/>, as long as it lives.</summary>
    /// <param name="directory">Where the files are.</param>
    /// <param name="partitions">How many partitions every topic has.</param>
    /// <param name="flushes">Whether a batch is flushed before it is answered.</param>
    /// <param name="certificate">What clients are shown, who have to speak TLS then; null for plaintext.</param>
    /// <param name="discards">Whether batches are answered and forgotten, without a look at them.</param>
    /// <param name="replicas">How many copies of a batch are written before it is answered.</param>
    public BareServer(string directory, int partitions, bool flushes = false, X509Certificate2? certificate = null, bool discards = false, int replicas = 1)
    {
        Followers = [.. Enumerable.Range(1, replicas - 1).Select(id => new BareServer(Path.Combine(directory, $"follower-{id}"), partitions, flushes))];
        _directory = Directory.CreateDirectory(directory).FullName;
        _partitions = partitions;
        _flushes = flushes;
        Discards = discards;
        _tls = certificate is null ? null : new() { ServerCertificateContext = SslStreamCertificateContext.Create(certificate, null, offline: true) };
        _listener = new LoopbackListener(Serve);
    }

    public int Port => _listener.Port;

    /// <summary>How many partitions every topic has.</summary>
    public int Partitions => _partitions;

    /// <summary>The servers that write the other replicas.</summary>
    public IReadOnlyList<BareServer> Followers { get; }

    /// <summary>Whether batches are answered and forgotten.</summary>
    public bool Discards { get; }

    /// <summary>The log of a partition that was produced to; null for any other.</summary>
    public BarePartition? Find(string topic, int partition)
    {
        lock (_logs)
        {
            return _logs.GetValueOrDefault((topic, partition));
        }
    }

    /// <summary>
    /// The log of a partition that is produced to. A topic that was not heard of before takes the place of all others, whose
    /// files go; a consumer that still asks for one of those must not bring it back.
    /// </summary>
    public BarePartition FindOrAdd(string topic, int partition)
    {
        lock (_logs)
        {
            if (_logs.TryGetValue((topic, partition), out var found))
            {
                return found;
            }

            foreach (var key in _logs.Keys.Where(key => key.Item1 != topic).ToArray())
            {
                _logs.Remove(key, out var old);
                old!.Dispose();
            }

            return _logs[(topic, partition)] = new BarePartition(Path.Combine(_directory, $"{topic}-{partition}.bare"), _flushes);
        }
    }

    /// <summary>Deletes all files. The next target of a comparison then finds as many free pages as after a broker's run.</summary>
    public void DeleteTopics()
    {
        foreach (var follower in Followers)
        {
            follower.DeleteTopics();
        }

        lock (_logs)
        {
            foreach (var log in _logs.Values)
            {
                log.Dispose();
            }

            _logs.Clear();
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        foreach (var follower in Followers)
        {
            follower.Dispose();
        }

        DeleteTopics();
    }

    private void Serve(Socket socket)
    {
        Stream stream = new NetworkStream(socket, ownsSocket: true);
        if (_tls is not null)
        {
            var encrypted = new SslStream(stream);
            try
            {
                encrypted.AuthenticateAsServer(_tls);
            }
            catch (Exception exception) when (exception is IOException or AuthenticationException)
            {
                // Somebody who does not speak TLS, or does not trust the certificate.
                encrypted.Dispose();
                return;
            }

            stream = encrypted;
        }

        new BareConnection(this, stream).Run();
    }
}
