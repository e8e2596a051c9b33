// Tests as a user of 0.7.0 wrote them. Do not adapt them to a later release.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type TestKafka, withKafka } from 'compat-kafka';

async function compareText(kafka: TestKafka) {
    await kafka.send('prices', { value: { cents: 5 } });
    await kafka.expectNoRecord('prices', { value: '{}', withinMs: 0 });
}

test('a reset gives no warning', () => withKafka({ topics: { prices: 1 }, warningsAsErrors: true }, async (kafka) => {
    await kafka.send('prices', { value: 'old' });
    await kafka.reset();
    await kafka.expectCount('prices', 0);
}));

test('an advisory warning fails only on request', async () => {
    await withKafka({ strict: true }, compareText);
    await assert.rejects(withKafka({ warningsAsErrors: true }, compareText), /compared as text/);
});
