import assert from 'node:assert/strict';
import test from 'node:test';
import { confirm } from './confirm.mjs';
import { openPage, startBroker, until } from './harness.mjs';

const AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';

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

    await page.getByText('is aborted, and its producer is fenced').waitFor();
    await page.mouse.move(0, 0);
    await page.getByText('No open transactions', { exact: true }).waitFor();
    for (const partition of [0, 1, 2]) await reader.printed(new RegExp(`got behind-${partition}`));
    assert.doesNotMatch(reader.output(), /uncommitted/);
    producer.child.stdin.end('\n');
    await producer.printed(/refused: .*FENCED/);
});

test('cards keep their places under the pointer, and the message of an abort ends with the next transaction', async t => {
    const broker = await startBroker(t);
    const producers = broker.python(t, `
from confluent_kafka import Producer
def create(id):
    producer = Producer({'bootstrap.servers': BOOTSTRAP, 'transactional.id': id, 'transaction.timeout.ms': 600000})
    producer.init_transactions()
    return producer
def begin(producer):
    producer.begin_transaction()
    producer.produce('orders', 'uncommitted')
    producer.flush()
    return producer
first, second = begin(create('first')), begin(create('second'))
input()
first.commit_transaction()
input()
begin(first)
input()
successor = begin(create('second'))
input()`);
    const proceed = () => producers.child.stdin.write('\n');
    const page = await openPage(t, broker, '#/transactions');
    const ids = () => page.getByRole('heading', { level: 2 }).allInnerTexts();
    const abortOf = (/** @type {string} */ name) => page.getByRole('region', { name }).getByRole('button', { name: 'Abort…' });
    await abortOf('second').waitFor();
    await abortOf('first').hover();

    proceed();
    await page.getByText('no longer listed').waitFor();
    assert.ok(await abortOf('first').isDisabled());
    proceed();
    await page.getByText('no longer listed').waitFor({ state: 'detached' });
    assert.deepEqual(await ids(), ['first', 'second']);
    await page.mouse.move(0, 0);
    await until('the oldest first', async () => (await ids())[0] === 'second');

    await abortOf('second').click();
    await confirm(page, /Abort the transaction of "second"/, 'Abort');
    const message = page.getByText('is aborted, and its producer is fenced');
    await message.waitFor();
    proceed();
    await message.waitFor({ state: 'detached' });
});

test('empty lists say that the rights may hide transactions and clients', async t => {
    const broker = await startBroker(t, { settings: { 'authorizer.class.name': AUTHORIZER } });
    const page = await openPage(t, broker, '#/transactions');
    await page.getByText('No open transactions, as far as you may see').waitFor();
    await page.getByText('Some transactions may be hidden').waitFor();
    await page.goto(`${broker.url}#/requests?failed&q=nothing`);
    await page.getByText('No request matches, as far as you may see').waitFor();
    await page.getByRole('navigation').getByRole('link', { name: 'Clients' }).click();
    await page.getByText('Some clients and requests may be hidden').waitFor();

    const settings = { 'authorizer.class.name': AUTHORIZER, 'allow.everyone.if.no.acl.found': true };
    const open = await startBroker(t, { settings });
    await open.api('POST', 'topics', { name: 'orders' });
    const overview = await openPage(t, open);
    await overview.getByText('No problems, as far as you may see').waitFor();
});
