import assert from 'node:assert/strict';
import test from 'node:test';
import { findViolations } from './accessibility.mjs';
import { openPage, startBroker } from './harness.mjs';

// Billing turns an order into a payment. Shipping fails on that twice, and the mailer reads its dead letter.
const SHOP = `
import struct, time
from confluent_kafka import Consumer, Producer, TopicPartition
producer = Producer({'bootstrap.servers': BOOTSTRAP})
start = int(time.time() * 1000) - 10000
def send(topic, key, after, headers):
    producer.produce(topic, 'v', key, headers=headers, timestamp=start + after)
    producer.flush()
def parent(trace, span):
    return {'traceparent': '00-%s-%s-01' % (trace * 32, span * 16)}
def failure(source, reason):
    return {'kafka_dlt-original-topic': source, 'kafka_dlt-original-partition': struct.pack('>i', 0),
            'kafka_dlt-original-offset': struct.pack('>q', 0), 'kafka_dlt-exception-message': reason}
def commit(group, topic, offset):
    consumer = Consumer({'bootstrap.servers': BOOTSTRAP, 'group.id': group})
    consumer.commit(offsets=[TopicPartition(topic, 0, offset)], asynchronous=False)
    consumer.close()
send('orders', 'order-7', 0, parent('a', '1'))
send('orders', 'order-7', 10, parent('b', '1'))
send('payments', 'pay-1', 40, parent('a', '2'))
send('payments-retry', 'pay-1', 1540, failure('payments', 'timeout'))
send('payments-dlt', 'pay-1', 3540, failure('payments-retry', '<b>no address</b>'))
send('mails', 'order-7', 3545, {})
commit('billing', 'orders', 1)
commit('mailer', 'payments-dlt', 0)
print('done')
input()
producer = Producer({'bootstrap.servers': BOOTSTRAP, 'transactional.id': 'shop'})
producer.init_transactions()
producer.begin_transaction()
send('mails', 'order-7', 4000, {})
print('open')
input()`;

test('the pane shows the way of a record through three services, and says what it has not read', async t => {
    const broker = await startBroker(t);
    const shop = broker.python(t, SHOP);
    await shop.printed(/^done$/m);
    const page = await openPage(t, broker, '#/topics/orders/0/0');
    const hops = page.getByRole('list', { name: "The record's way" }).getByRole('listitem');

    await page.getByRole('tab', { name: 'Trace' }).click();
    await hops.first().waitFor();

    const texts = (await hops.allInnerTexts()).map(text => text.replace(/\s+/g, ' '));
    assert.equal(texts.length, 5);
    assert.match(texts[0], /^orders 0@0 .*The trace starts here\..*Group billing has passed it\.$/);
    assert.match(texts[1], /^payments 0@0 \+40 ms .*Its header traceparent has the id a{32} of orders 0@0\.$/);
    assert.match(texts[2], /^payments-retry 0@0 \+1\.5 s .*Failure of payments 0@0: timeout$/);
    assert.match(texts[3], /^payments-dlt 0@0 .*: <b>no address<\/b> .*Group mailer has not passed it, and is at offset 0\. It has no members\.$/);
    assert.match(texts[4], /^mails 0@0 \+5 ms .*It has the key of orders 0@0\.$/);
    assert.deepEqual(await findViolations(page), []);

    shop.child.stdin.write('\n');
    await shop.printed(/^open$/m);
    await page.getByRole('button', { name: 'Search again' }).click();
    await page.getByText('The trace is incomplete: an open transaction hides records of mails.').waitFor();

    await hops.nth(3).getByRole('link', { name: 'payments-dlt 0@0' }).click();
    await page.waitForURL(/#\/topics\/payments-dlt\/0\/0/);
});
