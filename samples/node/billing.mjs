import { Kafka, logLevel } from 'kafkajs';

/**
 * Starts a service that writes an invoice for each order that is not cancelled, and returns the function that stops it.
 * @param {string[]} brokers
 */
export async function startBilling(brokers) {
    const client = new Kafka({ brokers, connectionTimeout: 30_000, logLevel: logLevel.NOTHING });
    const producer = client.producer();
    const consumer = client.consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
    await producer.connect();
    await consumer.connect();
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({
        async eachMessage({ message }) {
            const invoice = { topic: 'invoices', messages: [{ value: message.value }] };
            if (String(message.value) === 'cancelled') {
                return;
            }

            // KafkaJS commits the order after this function returns, so the invoice must be stored first.
            await producer.send(invoice);
        },
    });
    return async () => {
        await consumer.disconnect();
        await producer.disconnect();
    };
}
