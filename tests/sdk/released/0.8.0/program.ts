// Tests as a user of 0.8.0 wrote them. Do not adapt them to a later release.
import { test } from 'node:test';
import { withKafka } from 'compat-kafka';

test('a strict absence passes beside another type and an unread input', () => withKafka({ strict: true }, async (kafka) => {
    await kafka.send('alerts', { value: { orderId: '7' } });
    await kafka.send('orders', { value: 'unread' });
    await kafka.expectNoRecord('alerts', { value: { orderId: 7 }, withinMs: 0 });
}));
