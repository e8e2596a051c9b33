// Tests as a user of 0.9.0 wrote them. Do not adapt them to a later release.
import { test } from 'node:test';
import { withKafka } from 'compat-kafka';

test('a strict absence by key passes beside replaced text without a key', () => withKafka({ strict: true }, async (kafka) => {
    await kafka.send('alerts', { value: 'caf\uFFFD' });
    await kafka.expectNoRecord('alerts', { key: '7', withinMs: 0 });
}));
