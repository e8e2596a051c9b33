using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Compat.Aspire;

/// <summary>Reports a broker that is not installed. Aspire itself only lets the dependent resources wait.</summary>
internal static partial class ProgramCheck
{
    /// <summary>Logs an error on the console of the app host and in the resource's log if the program does not exist.</summary>
    public static void Run(CompatKafkaResource kafka, IServiceProvider services)
    {
        ProgramSearch search = ProgramSearch.OnThisMachine;
        if ((search.Find(kafka.Command, kafka.WorkingDirectory) ?? search.Find(kafka.Command, Environment.CurrentDirectory)) is null)
        {
            LogMissing(services.GetRequiredService<ILogger<CompatKafkaResource>>(), kafka.Name, kafka.Command);
            LogMissing(services.GetRequiredService<ResourceLoggerService>().GetLogger(kafka), kafka.Name, kafka.Command);
        }
    }

    [LoggerMessage(1, LogLevel.Error,
        "The resource {Resource} cannot start, because the program {Command} was not found. Install the .NET tool compat-kafka from the source of "
        + "this package, or your own build with `dotnet tool install --global compat --source FOLDER`. "
        + "Put the folder of global tools (~/.dotnet/tools) on PATH, or give the program's path to AddCompatKafka(command: ...).")]
    private static partial void LogMissing(ILogger logger, string resource, string command);
}
