import assert from 'node:assert/strict';
import test from 'node:test';
import { openPage, run, startBroker, startCluster, until } from './harness.mjs';

test('a crash loop in three partitions shows its candidates as equals', async t => {
    const broker = await startBroker(t, { settings: { 'group.min.session.timeout.ms': 1000, 'num.partitions': 3 } });
    const good = 'good\n'.repeat(7);
    for (const [partition, lines] of [good, `${good}bad\n${good}`, good].entries()) {
        await broker.kcat(['-P', '-t', 'orders', '-p', String(partition)], lines);
    }
    // The library takes the partitions in any order. This application never gets to the other two.
    broker.python(t, `
import os
from confluent_kafka import Consumer
supervisor = os.getpid()
while os.fork():
    os.wait()
consumer = Consumer({'bootstrap.servers': BOOTSTRAP, 'client.id': 'worker', 'group.id': 'billing', 'session.timeout.ms': 2000,
                     'heartbeat.interval.ms': 200, 'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
consumer.subscribe(['orders'])
reached, first = set(), []
while os.getppid() == supervisor and len(reached) < 3:
    if record := consumer.poll(0.1):
        reached.add(record.partition())
        first += [record] if record.partition() == 1 else []
while os.getppid() == supervisor:
    record = first.pop(0) if first else consumer.poll(0.1)
    if record and record.value() == b'bad':
        break
    if record and record.partition() == 1:
        consumer.commit(record, asynchronous=False)
os._exit(1)
`);
    const page = await openPage(t, broker, '#/groups/billing');
    const records = page.getByRole('list', { name: 'Records that the group does not get past' }).getByRole('listitem');
    await records.nth(2).waitFor();

    const rows = (await records.allInnerTexts()).map(text => text.replace(/\s+/g, ' '));
    assert.deepEqual(rows, [
        'orders 0@0 Skip the record…',
        'orders 1@7 Skip the record…',
        'orders 2@0 Skip the record…',
    ]);
    await page.getByText(/cannot tell which record it fails on/).waitFor();
});

test('the page of a blocked group leads to the transaction', async t => {
    const broker = await startBroker(t);
    await broker.kcat(['-P', '-t', 'orders'], 'before\n');
    broker.python(t, `
from confluent_kafka import Consumer, Producer
producer = Producer({'bootstrap.servers': BOOTSTRAP, 'transactional.id': 'shop', 'transaction.timeout.ms': 600000})
producer.init_transactions()
producer.begin_transaction()
producer.produce('orders', 'uncommitted')
producer.flush()
consumer = Consumer({'bootstrap.servers': BOOTSTRAP, 'group.id': 'billing', 'auto.offset.reset': 'earliest'})
consumer.subscribe(['orders'])
while True:
    consumer.poll(1)`);
    const page = await openPage(t, broker, '#/groups/billing');

    await page.getByText(/it waits for transaction "shop", .* hides 1 record of orders 0/).waitFor();
    await page.getByRole('grid', { name: 'Partitions' }).getByText('waits for a transaction').waitFor();
    await page.getByRole('link', { name: 'Show the transaction' }).click();
    await page.getByRole('region', { name: 'shop' }).waitFor();
});

test('problems keep their places while the pointer is in their list', async t => {
    const broker = await startBroker(t);
    await broker.api('POST', 'topics', { name: 'orders' });
    const overview = await broker.api('GET', 'overview');
    const problemOf = (/** @type {string} */ id) =>
        ({ id, message: id, remedy: '', link: `groups/${id}`, severity: 'warning', code: 'stalled', cause: null, names: [], action: null });
    let ids = ['a', 'b'];
    const page = await openPage(t, broker);
    await page.route(/api\/v1\/overview$/, route =>
        route.fulfill({ json: { ...overview, problemCount: ids.length, problems: ids.map(problemOf) } }));
    const messages = page.getByRole('list', { name: 'Problems' }).locator('.overview-message');
    await messages.first().hover();

    ids = ['c', 'b', 'a'];
    await messages.nth(2).waitFor();
    assert.deepEqual(await messages.allInnerTexts(), ['a', 'b', 'c']);

    await page.getByRole('heading', { name: 'Overview' }).hover();
    await until('the order of the broker', async () => (await messages.allInnerTexts()).join() === 'c,b,a');
});

test('without a quorum the groups are unknown', async t => {
    const [first, ...others] = await startCluster(t);
    const page = await openPage(t, first, '#/groups');
    await page.getByText('No groups yet').waitFor();

    await Promise.all(others.map(broker => broker.kill()));

    await page.getByText('The groups are unknown').waitFor();
    assert.doesNotMatch(await page.locator('main').innerText(), /No groups yet|0 groups/);
});

test('the empty page of schemas has a command that registers one', async t => {
    const broker = await startBroker(t, { settings: { 'schema.registry.listeners': 'http://127.0.0.1:0' } });
    const page = await openPage(t, broker, '#/schemas', { viewport: { width: 390, height: 760 } });
    await page.getByText(/The registry is at http:\/\/127.0.0.1:[1-9]/).waitFor();
    const command = page.getByRole('group', { name: 'Command' });
    const box = await command.boundingBox();
    assert.ok(box && box.x + box.width <= 390, 'the command fits a phone');

    await run('sh', ['-c', await command.locator('pre').innerText()]);

    await page.getByRole('row', { name: 'example-value' }).waitFor();
});
