// A strict TypeScript test, compiled with the installed package's types.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type TestKafka, withKafka } from 'compat-kafka';

test('unknown and generic members are patterns', () => withKafka(async (kafka: TestKafka) => {
    const order: Record<string, unknown> = { id: 1 };
    const expectId = <T>(id: T) => kafka.expectRecord('orders', { value: { id } });
    const expectValue = <T extends object>(value: T) => kafka.expectRecord('orders', { value });

    await kafka.send('orders', { key: 'a', value: { id: 0 } });
    await kafka.send('orders', { key: 'b', value: order });

    assert.equal((await expectId(order.id)).key, 'b');
    assert.equal((await expectValue(order)).key, 'b');
    await kafka.expectRecord('orders', { key: (key) => key.startsWith('b'), value: (value) => value.id === 1 });
}));
