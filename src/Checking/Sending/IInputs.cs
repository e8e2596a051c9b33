using Compat.Checking.Histories;
using Compat.Operations.Records;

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

    /// <summary>Leaves out the next inputs of the plan.</summary>
    void Omit(int count);

    /// <summary>An input of the plan with its placeholders filled, and not yet encoded.</summary>
    RecordLine Fill(int number);

    /// <summary>Ends all attempts, so that no further input arrives.</summary>
    Task FinishAsync();
}
