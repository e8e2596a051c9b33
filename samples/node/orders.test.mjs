import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withKafka } from 'compat-kafka';
import { Kafka, logLevel } from 'kafkajs';
import { startBilling } from './billing.mjs';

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

test('the producer retries an order after a leader change', () => withKafka(options, async (kafka) => {
    const fault = await kafka.addFault({ api: 'Produce', answer: 'NOT_LEADER_OR_FOLLOWER', times: 1 });

    await publishOrder(kafka.addresses, 42);

    await fault.expectHits();
    await kafka.expectRecord('orders', { value: { id: 42 } });
}));

test('the commit follows the invoice', () => withKafka({ topics: { orders: 1, invoices: 1 } }, async (kafka) => {
    const refusal = await kafka.addFault({ api: 'Produce', topic: 'invoices', answer: 'TOPIC_AUTHORIZATION_FAILED' });
    await kafka.send('orders', { value: { id: 42 } });

    let stop = await startBilling(kafka.addresses);
    await refusal.expectHits().finally(stop);
    assert.ok(!await kafka.committed('billing', 'orders'), 'committed without an invoice');

    await refusal.remove();
    stop = await startBilling(kafka.addresses);
    await kafka.expectCaughtUp('billing', 'orders').finally(stop);
    await kafka.expectRecord('invoices', { value: { id: 42 } });
}));

test('a cancelled order gets no invoice', () => withKafka({ topics: { orders: 1, invoices: 1 } }, async (kafka) => {
    await kafka.send('orders', { value: 'cancelled' });
    await kafka.send('orders', { value: 'paid' });

    const stop = await startBilling(kafka.addresses);
    await kafka.expectRecord('invoices', { value: 'paid' }).finally(stop);
    await kafka.expectCount('invoices', 1);
}));
