using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Internal;
using Microsoft.Extensions.Logging.Abstractions;

namespace Compat.Server;

/// <summary>
/// Runs services until a signal or one of them stops the process. The standard host needs a service container, which builds its generic
/// types at run time and would double the work of a start.
/// </summary>
internal sealed class ProcessHost : IHost, IServiceProvider
{
    private readonly ApplicationLifetime _lifetime = new(NullLogger<ApplicationLifetime>.Instance);
    private readonly List<IHostedService> _services = [];

    public ProcessHost() => Signals = new SignalLifetime(_lifetime);

    public IHostApplicationLifetime Lifetime => _lifetime;

    public SignalLifetime Signals { get; }

    public IServiceProvider Services => this;

    public object? GetService(Type serviceType) => serviceType == typeof(IHostApplicationLifetime) ? _lifetime : null;

    /// <summary>Adds a service. Services start in this order and stop in the reverse order.</summary>
    public void Add(IHostedService service) => _services.Add(service);

    /// <exception cref="OperationCanceledException">The process was told to stop before the services had started.</exception>
    public async Task StartAsync(CancellationToken cancellationToken = default)
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _lifetime.ApplicationStopping);
        await Signals.WaitForStartAsync(stopping.Token);
        foreach (IHostedService service in _services)
        {
            stopping.Token.ThrowIfCancellationRequested();
            await service.StartAsync(stopping.Token);
        }

        _lifetime.NotifyStarted();
    }

    public async Task StopAsync(CancellationToken cancellationToken = default)
    {
        _lifetime.StopApplication();
        for (int i = _services.Count - 1; i >= 0; i--)
        {
            await _services[i].StopAsync(cancellationToken);
        }

        _lifetime.NotifyStopped();
        await Signals.StopAsync(cancellationToken);
    }

    public void Dispose() => Signals.Dispose();
}
