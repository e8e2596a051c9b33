using System.Text.Json;
using Confluent.Kafka;

namespace Billing;

internal static class Invoices
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <exception cref="JsonException">The record is not an order.</exception>
    public static Message<byte[], byte[]> For(Message<byte[], byte[]> record)
    {
        Order order = JsonSerializer.Deserialize<Order>(record.Value, Json) ?? throw new JsonException("The order is null.");
        var invoice = new Invoice(order.Id, order.Quantity * order.Price);
        return new() { Key = record.Key, Value = JsonSerializer.SerializeToUtf8Bytes(invoice, Json) };
    }

    private sealed record Order(string Id, int Quantity, decimal Price);

    private sealed record Invoice(string OrderId, decimal Total);
}
