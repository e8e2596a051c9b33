using System.Text.Json;

namespace Orders;

/// <summary>A value of the topic <c>orders</c>. Its key is the order's id.</summary>
public sealed record OrderEvent(string State, string? Product, decimal Paid = 0);

/// <summary>A value of the topic <c>payments</c>. Its key is the order's id.</summary>
public sealed record Payment(decimal Amount);

/// <summary>The format of both topics.</summary>
public static class Events
{
    public static JsonSerializerOptions Json { get; } = new(JsonSerializerDefaults.Web);
}
