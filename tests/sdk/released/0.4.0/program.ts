// Tests as a user of 0.4.0 wrote them. Do not adapt them to a later release.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { type Content, type TestKafka, withKafka } from 'compat-kafka';

const application = (kafka: TestKafka, action: string) => promisify(execFile)('sh', ['application.sh', kafka.bootstrapServers, action]);

test('a seeded key keeps its partition', () => withKafka({ seed: 'prices' }, async (kafka) => {
    const seeded = await kafka.expectRecord('prices', { key: 'a' });
    await application(kafka, 'keys');
    assert.equal((await kafka.send('prices', { key: 'a', value: 'new' })).partition, seeded.partition);
}));

test('an absence before a retry', () => withKafka({ topics: { orders: 1 } }, async (kafka) => {
    const fault = await kafka.addFault({ api: 'Produce', answer: 'NOT_ENOUGH_REPLICAS', times: 1 });
    const sending = application(kafka, 'retry');
    await fault.expectHits();
    await kafka.expectNoRecord('orders', { withinMs: 200 });
    await kafka.expectRecord('orders', { value: 'lamp' });
    await sending;
}));

test('a large count outlives a restore and its cluster', async () => {
    const records = await withKafka(async (kafka) => {
        const empty = await kafka.snapshot();
        const fill = async () => {
            for (let i = 0; i < 34; i++) {
                await kafka.send('scans', { value: 'x'.repeat(1_000_000) });
            }

            return kafka.expectCount('scans', 34);
        };
        const first = await fill();
        await kafka.restore(empty);
        assert.equal(first[33].offset, 33);
        return fill();
    });
    assert.equal(records[33].offset, 33);
});

test('patterns with unknown and generic members', () => withKafka(async (kafka) => {
    const body: Record<string, unknown> = { id: 1 };
    const content: Content = { value: body };
    const expectId = <T>(id: T) => kafka.expectRecord('orders', { value: { id } });
    const expectValue = <T extends object>(value: T) => kafka.expectRecord('orders', { value });
    await kafka.send('orders', content);
    await kafka.expectRecord('orders', content);
    await kafka.expectRecord('orders', { value: { id: body.id } });
    await expectId(1);
    await expectValue(body);
}));

test('patterns that JSON shortens', () => withKafka({ topics: { orders: 1 } }, async (kafka) => {
    for (const value of [{ id: 1, tags: new Set() }, { id: 2, describe() {} }, { id: 3, lock: new class {}() }, { cause: new Error('late') }]) {
        await kafka.expectNoRecord('orders', { value, withinMs: 0 });
        const { offset } = await kafka.send('orders', { value });
        assert.equal((await kafka.expectRecord('orders', { value })).offset, offset);
    }
}));
