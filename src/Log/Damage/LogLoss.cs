namespace Compat.Log.Damage;

/// <summary>What a log lacks of the records that it once had. A higher value includes the lower ones.</summary>
internal enum LogLoss
{
    /// <summary>Nothing, as far as its files tell.</summary>
    None,

    /// <summary>It may end too early. Its records are whole.</summary>
    End,

    /// <summary>Records before its end are missing or unreadable.</summary>
    Middle,
}
