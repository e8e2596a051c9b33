// Tests as a user of 0.5.0 wrote them. Do not adapt them to a later release.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { type DataObject, type DataPattern, type TestKafka, withKafka } from 'compat-kafka';

const librdkafkaPartition = 3;
const application = (kafka: TestKafka, action: string) => promisify(execFile)('sh', ['application.sh', kafka.bootstrapServers, action]);

test('keys, patterns and a reset', () => withKafka({ topics: { prices: 6 }, strict: true }, async (kafka) => {
    await application(kafka, 'keys');
    const from = await kafka.endOffsets('prices');
    const tags: DataObject = ['sale'];
    const value: DataPattern = { cents: 5, tags };
    assert.equal((await kafka.send('prices', { key: 'a', value })).partition, librdkafkaPartition);
    await kafka.send('prices', { key: 'a', value: null });
    assert.equal((await kafka.expectRecord('prices', { key: 'a', value: null })).value, null);
    await kafka.expectRecord('prices', { key: (key) => key.startsWith('a'), value });
    await kafka.expectNoRecord('prices', { key: /a/, value: (price) => price.error, from, withinMs: 0 });
    await kafka.reset();
    await kafka.expectCount('prices', 0, { from });
}));

test('an unwanted retry fails', () => assert.rejects(withKafka({ topics: { orders: 1 } }, async (kafka) => {
    const fault = await kafka.addFault({ api: 'Produce', answer: 'NOT_ENOUGH_REPLICAS', times: 1 });
    const sending = application(kafka, 'retry');
    await fault.expectHits();
    await kafka.expectNoRecord('orders', { withinMs: 200 }).finally(() => sending);
}), /lamp/));
