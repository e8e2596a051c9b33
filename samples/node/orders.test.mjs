import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withKafka } from 'compat-kafka';
import { Kafka, logLevel } from 'kafkajs';

const options = { topics: { orders: 1 } };

/** @param {string[]} brokers */
const client = (brokers) => new Kafka({ brokers, connectionTimeout: 30_000, logLevel: logLevel.NOTHING });

/**
 * @param {string[]} brokers
 * @param {number} id
 */
async function publishOrder(brokers, id) {
    const producer = client(brokers).producer();
    await producer.connect();
    try {
        await producer.send({ topic: 'orders', messages: [{ value: JSON.stringify({ id, status: 'new' }) }] });
    } finally {
        await producer.disconnect();
    }
}

/** @param {string[]} brokers */
async function startBilling(brokers) {
    /** @type {unknown[]} */
    const orders = [];
    const consumer = client(brokers).consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
    await consumer.connect();
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    await consumer.run({
        async eachMessage({ message }) {
            orders.push(JSON.parse(String(message.value)));
        },
    });
    return { orders, stop: () => consumer.disconnect() };
}

test('the producer retries an order after a leader change', () => withKafka(options, async (kafka) => {
    const fault = await kafka.addFault({ api: 'Produce', answer: 'NOT_LEADER_OR_FOLLOWER', times: 1 });

    await publishOrder(kafka.addresses, 42);

    await fault.expectHits();
    await kafka.expectRecord('orders', { value: { id: 42 } });
}));

test('the consumer commits the order that it read', () => withKafka(options, async (kafka) => {
    await kafka.send('orders', { value: { id: 42 } });

    const billing = await startBilling(kafka.addresses);

    await kafka.expectCaughtUp('billing', 'orders').finally(billing.stop);
    assert.deepEqual(billing.orders, [{ id: 42 }]);
}));
