import assert from 'node:assert/strict';
import test from 'node:test';
import { BINARY, openPage, run, startBroker, until } from './harness.mjs';

/** @param {string} client */
const worker = client => `
from confluent_kafka import Consumer
consumer = Consumer({'bootstrap.servers': BOOTSTRAP, 'client.id': '${client}', 'group.id': 'billing', 'session.timeout.ms': 8000, 'heartbeat.interval.ms': 300})
consumer.subscribe(['orders'])
while True:
    consumer.poll(0.1)
`;

test('a killed consumer blocks its partition until a named time, and then another holds it', async t => {
    const broker = await startBroker(t);
    await broker.api('POST', 'topics', { name: 'orders', partitions: 2 });
    const page = await openPage(t, broker, '#/groups');
    await page.getByText('No groups yet').waitFor();
    const [, doomed] = ['worker-1', 'worker-2'].map(client => broker.python(t, worker(client)));
    await page.getByRole('row', { name: 'billing' }).click();
    const rows = page.getByRole('grid', { name: 'Partitions' }).getByRole('row');
    await rows.filter({ hasText: /worker-1.*waits for records/s }).first().waitFor();
    await rows.filter({ hasText: /worker-2.*waits for records/s }).first().waitFor();
    await until('one partition for each', async () => await rows.filter({ hasText: 'worker-2' }).count() === 1 && (await broker.api('GET', 'groups/billing')).state === 'Stable');

    await doomed.kill();
    const killed = Date.now();
    await rows.filter({ hasText: /worker-2.*disconnected, blocked until \d\d:\d\d:\d\d/s }).waitFor();
    t.diagnostic(`the page showed the lost member after ${Date.now() - killed} ms`);
    assert.match(await page.getByRole('alert').innerText(), /worker-2.* blocks 1 partition until .*did not leave the group/s);

    await until('the new holder', async () => await rows.filter({ hasText: /worker-1.*waits for records/s }).count() === 2);
    assert.equal(await page.getByRole('grid', { name: 'Members' }).getByText('worker-2').count(), 0);
    await page.getByRole('grid', { name: 'Recent departures' }).getByRole('row', { name: /worker-2.*heartbeats stopped/s }).waitFor();
});

test('a consumer whose process dies on one record goes on after the record is skipped', async t => {
    const broker = await startBroker(t, { settings: { 'group.min.session.timeout.ms': 1000 } });
    await broker.kcat(['-P', '-t', 'orders'], 'a\npoison\nc\n');
    broker.python(t, `
import os
from confluent_kafka import Consumer
supervisor = os.getpid()
while os.fork():
    os.wait()
consumer = Consumer({'bootstrap.servers': BOOTSTRAP, 'client.id': 'worker', 'group.id': 'billing', 'session.timeout.ms': 2000,
                     'heartbeat.interval.ms': 200, 'auto.offset.reset': 'earliest', 'enable.auto.commit': False})
consumer.subscribe(['orders'])
while os.getppid() == supervisor:
    if record := consumer.poll(0.1):
        if record.value() == b'poison':
            break
        consumer.commit(record, asynchronous=False)
os._exit(1)
`);
    await until('the crash loop', async () => JSON.stringify(await broker.api('GET', 'overview')).includes('crash-loop'));
    const page = await openPage(t, broker, '#/groups/billing');
    const finding = page.getByText(/worker stopped .* without committing orders 0@1/);
    await finding.waitFor();

    await page.getByRole('link', { name: 'Skip the record' }).click();
    await page.getByRole('dialog').getByText('Move billing past orders 0@1').waitFor();
    await page.getByRole('dialog').getByRole('button', { name: 'Skip', exact: true }).click();

    await finding.waitFor({ state: 'detached' });
    await until('the last commit', async () => (await broker.api('GET', 'groups/billing')).lag === 0);
});

test('a stalled partition is marked although its holder reads', async t => {
    const broker = await startBroker(t);
    await broker.api('POST', 'topics', { name: 'orders', partitions: 2 });
    broker.python(t, worker('worker-1'));
    const page = await openPage(t, broker, '#/groups/billing'), rows = page.getByRole('grid', { name: 'Partitions' }).getByRole('row');
    await rows.filter({ hasText: 'waits for records' }).first().waitFor();

    // A real stall takes a minute. StallTests.cs covers the broker's part.
    const group = await broker.api('GET', 'groups/billing');
    group.partitions[0].status = 'stalled';
    await page.route(/api\/v1\/groups\/billing/, route => route.fulfill({ json: group }));

    await rows.filter({ hasText: 'no progress' }).waitFor();
    assert.equal(await rows.filter({ hasText: 'waits for records' }).count(), 1);
});

test('moving offsets waits for the members to stop, shows old and new, and has a command that does the same', async t => {
    const broker = await startBroker(t);
    await broker.kcat(['-P', '-t', 'orders'], 'a\nb\nc\nd\ne\n');
    await broker.api('POST', 'groups/billing/offsets', { offset: 5, topics: ['orders'] });
    const member = broker.python(t, `import signal, sys\nsignal.signal(signal.SIGTERM, lambda *_: (consumer.close(), sys.exit()))\n${worker('worker-1')}`);
    const page = await openPage(t, broker, '#/groups/billing');
    await page.getByRole('grid', { name: 'Members' }).getByText('waits for records').waitFor();
    await page.keyboard.press('m');
    const dialog = page.getByRole('dialog');
    await dialog.getByText(/1 member: worker-1 .* must stop/).waitFor();
    assert.ok(await dialog.getByRole('button', { name: 'Move', exact: true }).isDisabled());

    await member.kill('SIGTERM');
    await dialog.getByRole('row', { name: 'orders 0 5 0 5' }).waitFor();
    await dialog.getByLabel('Move to').selectOption('count');
    await dialog.getByLabel('Records in each partition').fill('-2');
    await dialog.getByText('It reads 2 records again').waitFor();
    const [name, ...words] = (await dialog.locator('pre').first().innerText()).split(' ');
    await dialog.getByRole('button', { name: 'Move', exact: true }).click();
    const row = page.getByRole('grid', { name: 'Partitions' }).getByRole('row').last();
    await row.filter({ hasText: /3\s*5\s*2\s*nobody holds it/ }).waitFor();

    await run(BINARY, [name.replace('kafka-', ''), ...words]);
    await row.filter({ hasText: /1\s*5\s*4\s*nobody holds it/ }).waitFor();

    await page.getByRole('button', { name: 'Delete…' }).click();
    await dialog.getByText('with its offsets in 1 partition of orders').waitFor();
    await dialog.getByRole('button', { name: 'Delete', exact: true }).click();
    await page.getByText('No groups yet').waitFor();
});
