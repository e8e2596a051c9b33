import assert from 'node:assert/strict';
import test from 'node:test';
import { openPage, startBroker } from './harness.mjs';

/** @param {import('./harness.mjs').Page} page @param {string} reason */
const shown = (page, reason) => page.locator(`.why [data-reason=${reason}]`).first();

test('a record of an open transaction names its id, client and time left, until the commit', async t => {
    const broker = await startBroker(t);
    const producer = broker.python(t, `
from confluent_kafka import Producer
producer = Producer({'bootstrap.servers': BOOTSTRAP, 'client.id': 'checkout', 'transactional.id': 'shop-1', 'transaction.timeout.ms': 110000})
producer.init_transactions()
producer.begin_transaction()
producer.produce('orders', 'uncommitted')
producer.flush()
print('sent')
input()
producer.commit_transaction()
print('committed')`);
    await producer.printed(/^sent$/m);
    await broker.kcat(['-P', '-t', 'orders'], 'plain\n');
    const page = await openPage(t, broker, '#/topics/orders/0/1');

    assert.match(await shown(page, 'behind-open-transaction').innerText(), /behind offset 0, where transaction shop-1 of checkout/);
    await page.getByRole('link', { name: 'Offset 0' }).click();
    assert.match(await shown(page, 'open-transaction').innerText(), /transaction shop-1 of checkout has been open for \d+ s. The broker aborts it in \d+ s/);

    producer.child.stdin.write('\n');
    await producer.printed(/^committed$/m);
    const committed = Date.now();
    await shown(page, 'visible').waitFor();
    t.diagnostic(`the reason went ${Date.now() - committed} ms after the commit`);
});

test('a delayed record shows when it is due, and a due one names it', async t => {
    const broker = await startBroker(t);
    await broker.api('POST', 'topics', { name: 'reminders', settings: { 'delivery.delay.ms': '60000' } });
    const page = await openPage(t, broker, '#/topics/reminders/0/1?group=mail');
    await shown(page, 'not-written').waitFor();
    const client = broker.python(t, `
import time
from confluent_kafka import Consumer, Producer
consumer = Consumer({'bootstrap.servers': BOOTSTRAP, 'client.id': 'mailer', 'group.id': 'mail', 'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
consumer.subscribe(['reminders'])
producer = Producer({'bootstrap.servers': BOOTSTRAP})
sent = int(time.time() * 1000) - 45000
for value, timestamp in [('later', sent), ('due', sent - 60000)]:
    producer.produce('reminders', value, timestamp=timestamp)
    producer.flush()
print('due at', sent + 60000)
while True:
    record = consumer.poll(1)
    if record:
        print(record.value().decode(), 'at', int(time.time() * 1000))`);
    const due = Number((await client.printed(/^due at (\d+)$/m))[1]), until = `until ${new Date(due).toISOString().slice(11, 19)}`;

    assert.match(await shown(page, 'behind-not-due').innerText(), new RegExp(`offset 0 in front of it .*${until}`, 's'));
    await page.getByRole('link', { name: 'Offset 0' }).first().click();
    assert.match(await shown(page, 'not-due').innerText(), new RegExp(`It is due in \\d+ s.*${until}`, 's'));

    await shown(page, 'visible').waitFor();
    t.diagnostic(`the reason went ${Date.now() - due} ms after the record was due`);
    assert.ok(Number((await client.printed(/^later at (\d+)$/m))[1]) >= due);
    assert.match(await shown(page, 'fetched').innerText(), /mailer .* has fetched it and has not committed it/);
});
