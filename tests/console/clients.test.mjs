// Why a client waits, and injected faults.
import assert from 'node:assert/strict';
import test from 'node:test';
import { openPage, startBroker, until } from './harness.mjs';

const FAULTS = { settings: { 'faults.enable': true } };

/** @param {string} id */
const producer = id => `
from confluent_kafka import Producer
producer = Producer({'bootstrap.servers': BOOTSTRAP, 'client.id': ${JSON.stringify(id)}})
producer.produce('orders', b'x', on_delivery=lambda error, record: print('delivered', error))
while True: producer.poll(1)`;

test('a held Produce shows with its growing wait and its fault, and then with the time it took', async t => {
    const broker = await startBroker(t, FAULTS);
    await broker.api('POST', 'faults', { api: 'Produce', hold: true });
    const page = await openPage(t, broker, '#/clients');
    const id = '<b>check/out</b>';
    const client = broker.python(t, producer(id));
    await page.getByRole('row', { name: id }).getByText(/waits .* on Produce to orders/).click();

    await page.getByRole('heading', { name: id }).waitFor();
    const now = page.getByRole('region', { name: 'Now' });
    await now.getByText('Injected fault 1 holds the request').waitFor();
    const first = await now.locator('.clients-waited').innerText();
    await until('a longer wait', async () => await now.locator('.clients-waited').innerText() !== first);

    await page.getByRole('complementary', { name: 'Faults' }).getByRole('button', { name: 'End' }).click();
    await client.printed(/delivered None/);
    await page.getByRole('listitem').filter({ hasText: 'Produce to orders' }).getByText(/held the request for [\d.]+ m?s/).waitFor();
    await now.getByText('No request is waiting').waitFor();
});

test('two failures of Produce are switched on in the page, counted and explained, and the producer succeeds', async t => {
    const broker = await startBroker(t, FAULTS);
    const page = await openPage(t, broker, '#/faults');
    await page.getByRole('button', { name: 'New fault' }).click();
    await page.getByLabel('Topic').fill('orders');
    await page.getByLabel('Times').fill('two');
    await page.getByText('times is a whole number').waitFor();
    await page.getByLabel('Times').fill('2');
    await page.getByText('The fault answers 2 Produce requests for orders with NOT_LEADER_OR_FOLLOWER.').waitFor();
    assert.deepEqual(await broker.api('GET', 'faults'), []);
    await page.getByRole('button', { name: 'Switch on' }).click();

    const bar = page.getByRole('complementary', { name: 'Faults' });
    for (const name of ['Topics', 'Groups', 'Clients', 'Faults']) {
        await page.getByRole('navigation').getByRole('link', { name }).click();
        await page.getByRole('heading', { name, level: 1 }).waitFor();
        await bar.getByText('1 fault is on').waitFor();
    }
    await page.getByText('hit 0 of 2').waitFor();
    await broker.python(t, producer('checkout')).printed(/delivered None/);
    await page.getByText('hit 2 of 2').waitFor();
    await bar.waitFor({ state: 'detached' });

    await page.getByRole('link', { name: 'checkout' }).click();
    await page.getByRole('listitem').filter({ hasText: 'NOT_LEADER_OR_FOLLOWER' }).getByText('× 2').waitFor();
});

test('without faults.enable there is no menu entry, and a failure from before the page was opened is explained', async t => {
    const broker = await startBroker(t, { settings: { 'message.max.bytes': 1000 } });
    await broker.python(t, producer('uploader').replace("b'x'", "b'x' * 2000")).printed(/delivered .*MSG_SIZE_TOO_LARGE/);
    const page = await openPage(t, broker, '#/requests?failed');
    await page.getByRole('listitem').filter({ hasText: 'MESSAGE_TOO_LARGE' }).getByText('larger than max.message.bytes=1000 of orders').waitFor();
    assert.equal(await page.getByRole('navigation').getByRole('link', { name: 'Faults' }).count(), 0);
    assert.equal((await fetch(`${broker.url}api/v1/faults`)).status, 403);
});

test('the page of a client names its requests that Kafka 4 refuses', async t => {
    const broker = await startBroker(t);
    await broker.python(t, `
from confluent_kafka import Producer
producer = Producer({'bootstrap.servers': BOOTSTRAP, 'client.id': 'old', 'api.version.request': False, 'broker.version.fallback': '0.9.0'})
producer.produce('orders', b'x', on_delivery=lambda error, record: print('delivered', error))
while True: producer.poll(1)`).printed(/delivered None/);
    const page = await openPage(t, broker, '#/clients/old');
    await page.getByText(/Kafka 4 refuses this client's Produce v1/).waitFor();
});
