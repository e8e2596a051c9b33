using Compat.Brokers.Faults;
using Compat.Brokers.Http;
using Compat.Schemas.Registry;
using Compat.Wire.Messages;
using Microsoft.AspNetCore.Http;

namespace Compat.Web.Registry.Hosting;

/// <summary>Applies injected faults to the registry's requests, on the broker that the client is connected to.</summary>
internal static class RegistryFaults
{
    /// <summary>The fault that hits a request; null if there is none.</summary>
    public static Fault? Find(FaultList? faults, int broker, ForwardHttpRequest request)
    {
        foreach (Fault fault in faults?.All ?? [])
        {
            if (fault.IsForRegistry && (fault.Broker ?? broker) == broker && (fault.Subject is null || Names(request.Target, fault.Subject)) && fault.TryHit())
            {
                return fault;
            }
        }

        return null;
    }

    /// <summary>Answers a request as the fault says.</summary>
    public static async Task AnswerAsync(Fault fault, HttpContext context, HttpConnection connection, Func<Task<ForwardHttpResponse>> run, TimeProvider time)
    {
        await (fault.Effect switch
        {
            FaultEffect.Answer => throw new RegistryException(fault.Status, fault.Status, $"An injected fault answers this request with status {fault.Status}."),
            FaultEffect.Delay => Task.Delay(fault.Delay, time, connection.Aborted),
            FaultEffect.Hold => fault.Released.WaitAsync(connection.Aborted),
            FaultEffect.Drop => connection.Ended.WaitAsync(connection.Aborted),
            _ => Task.CompletedTask,
        });
        ForwardHttpResponse? response = fault.Effect is FaultEffect.Drop or FaultEffect.Close ? null : await run();
        if (response is null || fault.Effect == FaultEffect.LoseAnswer)
        {
            connection.Abort();
            return;
        }

        await HttpMessages.SendAsync(context.Response, response, fault.Effect == FaultEffect.CutAnswer ? fault.AnswerBytes : int.MaxValue);
    }

    /// <summary>Whether a request has the subject in its path, or in its query as consumers send it.</summary>
    private static bool Names(string target, string subject)
    {
        string[] parts = target.Split('/', '?', '&', '=');
        for (int index = 1; index < parts.Length; index++)
        {
            if (parts[index - 1] is "subjects" or "subject" or "config" or "mode" && Uri.UnescapeDataString(parts[index]) == subject)
            {
                return true;
            }
        }

        return false;
    }
}
