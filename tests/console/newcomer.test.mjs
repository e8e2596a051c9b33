// What a user sees who opens the address and reads no manual.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { openPage, startBroker, until } from './harness.mjs';

// A secure broker keeps its certificates there.
const home = process.env.COMPAT_DATA_HOME = mkdtempSync(join(tmpdir(), 'compat-home-'));
after(() => rmSync(home, { recursive: true, force: true }));

const FAULTS = /** @type {const} */ ([
    [{ answer: 'NOT_ENOUGH_REPLICAS' }, /NOT_ENOUGH_REPLICAS/],
    [{ delayMs: 3000 }, /delay/i],
    [{ hold: true }, /hold|held/i],
    [{ close: true }, /close/i],
    [{ loseAnswer: true }, /lose|lost/i],
]);

test('the overview names each of five injected faults and the client that it hits', async t => {
    const broker = await startBroker(t, { settings: { 'faults.enable': true } });
    await broker.kcat(['-P', '-t', 'orders'], 'a\n');
    const page = await openPage(t, broker), problems = page.getByRole('list', { name: 'Problems' }).getByRole('listitem');

    for (const [index, [effect, words]] of FAULTS.entries()) {
        await t.test(JSON.stringify(effect), async t => {
            const client = `shop-${index}`, started = performance.now();
            await broker.api('POST', 'faults', { api: 'Produce', topic: 'orders', ...effect });
            broker.python(t, `
from confluent_kafka import Producer
producer = Producer({'bootstrap.servers': BOOTSTRAP, 'client.id': '${client}'})
while True:
    producer.produce('orders', b'x')
    producer.flush(1)
    producer.poll(0.2)`);
            const problem = problems.filter({ hasText: client }).filter({ hasText: /fault/i }).filter({ hasText: words }).first();
            t.diagnostic(`${(await problem.innerText()).replaceAll('\n', ' ')} (${Math.round(performance.now() - started)} ms)`);
            await broker.api('DELETE', 'faults');
        });
    }
});

test('the first record is sent and shown on three brokers with TLS and a login', async t => {
    const broker = await startBroker(t, { args: ['--brokers', '3', '--secure', '--user', 'shop:secret'] }), started = performance.now();
    const page = await openPage(t, broker, '', { httpCredentials: { username: 'shop', password: 'secret' } });

    await page.getByLabel('Value').fill('my first record');
    await page.getByRole('button', { name: 'Send', exact: true }).click();
    await page.getByText('my first record').first().waitFor();
    t.diagnostic(`the record was on the page after ${Math.round(performance.now() - started)} ms`);

    await page.goto(`${broker.url}#/topics/first`);
    await page.getByRole('row', { name: /my first record/ }).click();
    await page.getByText('Every consumer can read it').waitFor();
    await page.getByRole('link', { name: 'Broker', exact: true }).click();
    await page.getByText('Broker 3').first().waitFor();
});

test('an Avro record is shown as JSON, and found by a field', async t => {
    const broker = await startBroker(t, { settings: { 'schema.registry.listeners': 'http://127.0.0.1:0' } });
    const registry = await until('the registry', () => /schema registry on (http:[^\s;,]+)/.exec(broker.log())?.[1]);
    const schema = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'total', type: 'long' }] });
    const registered = await fetch(`${registry}/subjects/orders-value/versions`, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ schema }) });
    assert.deepEqual(/** @type {{id: number}} */ (await registered.json()).id, 1);

    // The magic byte, schema id 1, and the zigzag encodings of 7 and 21.
    await broker.kcat(['-P', '-t', 'orders'], Uint8Array.of(0, 0, 0, 0, 1, 14, 10, 0, 0, 0, 0, 1, 42, 10));
    const page = await openPage(t, broker, '#/topics/orders?q=total>10');

    await page.getByRole('row', { name: /"total": ?21/ }).waitFor();
    assert.equal(await page.getByRole('row', { name: /"total"/ }).count(), 1);
});
