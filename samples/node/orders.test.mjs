import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withKafka } from 'compat-kafka';
import { Kafka, logLevel } from 'kafkajs';

const options = { topics: { orders: 1 } };

/** @param {string[]} brokers */
const client = (brokers) => new Kafka({ brokers, logLevel: logLevel.NOTHING });

test('the producer retries an order after a leader change', () => withKafka(options, async (kafka) => {
    const fault = await kafka.addFault({ api: 'Produce', answer: 'NOT_LEADER_OR_FOLLOWER', times: 1 });
    const producer = client(kafka.addresses).producer();
    await producer.connect();
    try {
        await producer.send({ topic: 'orders', messages: [{ value: JSON.stringify({ id: 42, status: 'new' }) }] });
    } finally {
        await producer.disconnect();
    }

    await fault.expectHits();
    await kafka.expectRecord('orders', { value: { id: 42 } });
}));

test('the consumer commits the order that it read', () => withKafka(options, async (kafka) => {
    await kafka.send('orders', { value: { id: 42 } });
    /** @type {unknown[]} */
    const orders = [];
    const consumer = client(kafka.addresses).consumer({ groupId: 'billing', maxWaitTimeInMs: 100 });
    await consumer.connect();
    try {
        await consumer.subscribe({ topic: 'orders', fromBeginning: true });
        await consumer.run({
            async eachMessage({ message }) {
                orders.push(JSON.parse(String(message.value)));
            },
        });
        await kafka.expectCaughtUp('billing', 'orders');
    } finally {
        await consumer.disconnect();
    }

    assert.deepEqual(orders, [{ id: 42 }]);
}));
