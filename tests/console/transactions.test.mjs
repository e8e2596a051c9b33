import assert from 'node:assert/strict';
import test from 'node:test';
import { openPage, startBroker } from './harness.mjs';

test('an open transaction shows what it hides, and its abort frees the readers and fences the producer', async t => {
    const broker = await startBroker(t, { args: ['--brokers', '3'], settings: { 'num.partitions': 3 } });
    await broker.kcat(['-P', '-t', 'orders', '-p', '0'], 'before\n');
    const reader = broker.python(t, `
from confluent_kafka import Consumer
consumer = Consumer({'bootstrap.servers': BOOTSTRAP, 'group.id': 'billing', 'auto.offset.reset': 'earliest', 'isolation.level': 'read_committed'})
consumer.subscribe(['orders'])
while True:
    record = consumer.poll(1)
    if record: print('got', record.value().decode())`);
    const producer = broker.python(t, `
from confluent_kafka import KafkaException, Producer
producer = Producer({'bootstrap.servers': BOOTSTRAP, 'client.id': 'checkout', 'transactional.id': 'shop/1 <i>', 'transaction.timeout.ms': 600000})
producer.init_transactions()
producer.begin_transaction()
for partition in range(3): producer.produce('orders', 'uncommitted', partition=partition)
producer.flush()
print('written')
input()
try:
    producer.commit_transaction()
except KafkaException as e:
    print('refused:', e.args[0].name())`);
    await producer.printed(/written/);
    for (const partition of ['0', '1', '2']) await broker.kcat(['-P', '-t', 'orders', '-p', partition], `behind-${partition}\n`);
    await reader.printed(/got before/);

    const page = await openPage(t, broker);
    await page.getByRole('navigation').getByRole('link', { name: 'Transactions' }).click();
    const card = page.getByRole('region', { name: 'shop/1 <i>' });
    await card.getByText('hides 6 records of orders 0, orders 1, orders 2 from billing').waitFor();
    await card.getByRole('link', { name: 'checkout' }).waitFor();
    assert.match(await card.innerText(), /open .* of 10 min.*the broker aborts it in/s);

    await card.getByRole('button', { name: 'Abort…' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('forceTerminateTransaction --transactionalId \'shop/1 <i>\'').waitFor();
    assert.doesNotMatch(reader.output(), /behind/);
    await dialog.getByRole('button', { name: 'Abort', exact: true }).click();

    await page.getByText('No open transactions').waitFor();
    for (const partition of [0, 1, 2]) await reader.printed(new RegExp(`got behind-${partition}`));
    assert.doesNotMatch(reader.output(), /uncommitted/);
    producer.child.stdin.end('\n');
    await producer.printed(/refused: .*FENCED/);
});
