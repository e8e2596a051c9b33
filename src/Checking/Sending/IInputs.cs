using Compat.Checking.Histories;

namespace Compat.Checking.Sending;

/// <summary>The way in which the inputs of one run reach the application.</summary>
internal interface IInputs : IAsyncDisposable
{
    /// <summary>The inputs so far, each with its present state. Any thread may ask.</summary>
    IReadOnlyList<Input> Sent { get; }

    /// <summary>Whether the current instance can receive inputs.</summary>
    bool IsReady { get; }

    /// <summary>Runs before each start of the application, while no instance exists.</summary>
    Task ExpectInstanceAsync();

    /// <summary>Sends the next inputs of the plan. It never waits for the application, which a fault may block.</summary>
    Task SendAsync(int count);

    /// <summary>Ends all attempts, so that no further input arrives.</summary>
    Task FinishAsync();
}
