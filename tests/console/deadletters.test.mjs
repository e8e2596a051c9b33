import assert from 'node:assert/strict';
import test from 'node:test';
import { BINARY, openPage, run, startBroker } from './harness.mjs';

test('rejected records go back as they were, once', async t => {
    const broker = await startBroker(t, { settings: { 'num.partitions': 3 } });
    await broker.tool('topics', '--create', '--topic', 'dlq.mail', '--config', 'errors.deadletterqueue.group.enable=true');
    await broker.tool('configs', '--alter', '--entity-type', 'groups', '--entity-name', 'mail', '--add-config',
        'errors.deadletterqueue.topic.name=dlq.mail,errors.deadletterqueue.keep.record.enable=true,share.auto.offset.reset=earliest');
    for (const partition of [0, 1, 2]) await broker.kcat(['-P', '-t', 'outbox', '-p', `${partition}`, '-k', `key-${partition}`, '-H', `trace=${partition}`], `value-${partition}\n`);
    await broker.tool('console-share-consumer', '--topic', 'outbox', '--group', 'mail', '--reject', '--max-messages', '3');

    const page = await openPage(t, broker);
    await page.getByRole('listitem').filter({ hasText: 'dlq.mail has 3 dead letters.' }).getByRole('link', { name: 'Send back…' }).click();
    await page.getByRole('dialog', { name: 'Send dead letters back' }).getByRole('button', { name: 'Cancel' }).click();
    const card = page.getByRole('region', { name: 'dlq.mail' });
    await card.getByRole('row', { name: /^3 rejected outbox mail/ }).waitFor();
    await card.getByRole('button', { name: 'Send back 3…' }).click();

    const dialog = page.getByRole('dialog');
    await dialog.getByText('Send 3 records from dlq.mail back to outbox 0, outbox 1, outbox 2.').waitFor();
    assert.equal(await dialog.getByRole('row', { name: /outbox \d 0 rejected/ }).count(), 3);
    const read = async () => (await broker.kcat(['-C', '-q', '-e', '-t', 'outbox', '-f', '%p %k %s %h\n'])).trim().split('\n').sort();
    const originals = [0, 1, 2].map(partition => `${partition} key-${partition} value-${partition} trace=${partition}`);
    assert.deepEqual(await read(), originals);
    await dialog.getByRole('button', { name: 'Send back', exact: true }).click();

    await page.getByText('Sent 3 records back.').waitFor();
    await card.getByText('0 dead letters').waitFor();
    assert.equal((await broker.api('POST', 'dead-letters/dlq.mail/redrive')).count, 0);
    assert.match(await run(BINARY, ['redrive', 'dlq.mail', '--bootstrap-server', broker.bootstrap]), /^sent back 0 /);
    assert.deepEqual(await read(), [...originals, ...originals].sort());
});

test("a framework's dead letters are found, and those of a search go back", async t => {
    const broker = await startBroker(t, { settings: { 'num.partitions': 3 } });
    await broker.tool('topics', '--create', '--topic', 'prices', '--config', 'cleanup.policy=compact');
    const fail = (/** @type {string[]} */ keys) => broker.api('POST', 'topics/failed/records', keys.map((key, offset) => ({
        key, value: 'price',
        headers: Object.entries({ topic: 'prices', partition: 1, offset, 'exception.message': 'timed out' })
            .map(([name, value]) => [`__connect.errors.${name}`, `${value}`]),
    })));
    await fail(['tea', 'rice']);
    const read = () => broker.tool('read', 'prices', '--format', '%p %k %h;');

    const page = await openPage(t, broker, '#/topics/failed?q=key:rice');
    await page.getByRole('button', { name: 'Send back…' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('1 stays: topic prices is compacted').waitFor();
    await dialog.getByLabel('Allow compacted topics').check();
    await dialog.getByRole('row', { name: /prices 1 1 timed out/ }).waitFor();
    assert.equal(await read(), '');
    await fail(['rice after the preview']);
    await dialog.getByRole('button', { name: 'Send back', exact: true }).click();
    await page.getByText('Sent 1 record back.').waitFor();
    assert.match(await read(), /^1 rice ;(?!\d)/);

    await page.getByRole('navigation').getByRole('link', { name: 'Dead letters' }).click();
    await page.getByRole('region', { name: 'failed' }).getByRole('button', { name: 'Send back…' }).click();
    await dialog.getByLabel('To topic').fill('nowhere');
    await dialog.getByText('2 stay: there is no topic nowhere.').waitFor();
    assert.ok(await dialog.getByRole('button', { name: 'Send back', exact: true }).isDisabled());
});

test('the preview shows what a search selects, and a mistake can be repeated', async t => {
    const broker = await startBroker(t, { settings: { 'num.partitions': 3 } });
    await broker.api('POST', 'topics', { name: 'orders', partitions: 3 });
    await broker.api('POST', 'topics/dead/records', {
        key: '<b>c7</b>', value: String.raw`{"Customer":{"Id":7},"City":"M\u00FCnchen \u0022\\u00FC\u202E","Delay":-25}`, partition: 0,
        headers: { 'original-destination': 'kafka://topic/orders', 'original-partition': '1', 'original-offset': '0', id: 'a', attempts: '3' },
    });

    const page = await openPage(t, broker, '#/topics/dead/0/0');
    await page.getByRole('group', { name: 'Value' }).getByText(String.raw`"München \"\\u00FC\u202E"`).waitFor();
    await page.goto(`${broker.url}#/topics/dead?q=${encodeURIComponent('"Delay":-25 -customer.id=7')}`);
    await page.getByText('had the field customer.id.').waitFor();

    await page.getByRole('button', { name: 'Send back…' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByText('To accept this, use “Allow findings” unknown-name').waitFor();
    await dialog.getByLabel('Allow findings').fill('unknown-name');
    await dialog.getByRole('row', { name: '0@0 <b>c7</b> orders 1' }).waitFor();
    await dialog.getByRole('row', { name: /Value: ?\{"Customer":\{"Id":7\}/ }).waitFor();
    await dialog.getByText('excludes records whose field customer.id equals "7"').waitFor();
    await dialog.getByText('durable inbox').waitFor();
    await dialog.getByLabel('Written by').selectOption('');
    await dialog.getByLabel('To topic').fill('orders');
    await dialog.getByText('durable inbox').waitFor({ state: 'hidden' });
    assert.equal(await dialog.getByText('no reason given').count(), 0);
    const cutOff = await dialog.locator('select').evaluateAll(lists => lists.filter(list => {
        const width = list.clientWidth;
        Object.assign(list.style, { width: 'max-content', maxWidth: 'none' });
        return list.clientWidth > width;
    }).map(list => list.textContent));
    assert.deepEqual(cutOff, []);
    await dialog.getByRole('button', { name: 'Send back', exact: true }).click();
    await page.getByText(/Sent 1 record back.*only “Written by: Wolverine”/).waitFor();

    await page.getByRole('button', { name: 'Send back…' }).click();
    await dialog.getByLabel('Allow findings').fill('unknown-name');
    await dialog.getByText('Skipped 1 dead letter').waitFor();
    await dialog.getByLabel('Repeat those already sent').check();
    await dialog.getByText('This repeats 1 dead letter').waitFor();
    await dialog.getByRole('button', { name: 'Send back', exact: true }).click();
    // The earlier notice and the open dialog together would also match.
    await dialog.waitFor({ state: 'hidden' });
    await page.getByText(/Sent 1 record back.*This repeats/).waitFor();
    assert.match(await broker.tool('read', 'orders', '--format', '[%p %h]'), /\[1 id=a\]/);

    broker.python(t, `
import signal
from confluent_kafka import Producer
producer = Producer({'bootstrap.servers': BOOTSTRAP, 'transactional.id': 'worker'})
producer.init_transactions()
producer.begin_transaction()
producer.produce('dead', 'unfinished')
producer.flush()
signal.pause()`);
    await page.getByLabel('Records shown').selectOption('committed');
    await page.getByText('An open transaction hides the newest records of 1 partition.').waitFor();
    await page.getByRole('button', { name: 'Export…' }).click();
    await dialog.getByText(/of dead-\d are left out, because an open transaction begins there/).waitFor();
});

test('a key keeps its partition, and one in two partitions is marked', async t => {
    const broker = await startBroker(t, { settings: { 'num.partitions': 3, 'log.cleanup.policy': 'compact' } });
    await broker.kcat(['-P', '-t', 'prices', '-k', 'k0'], 'old\n');
    const page = await openPage(t, broker, '#/topics/prices?latest=true');
    await page.getByRole('button', { name: 'New record' }).click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Key', { exact: true }).fill('k0');
    await dialog.getByText('Put 1 in partition 0.').waitFor();
    await dialog.getByLabel('Partition', { exact: true }).fill('2');
    await dialog.getByText('Put 1 in partition 0.').waitFor({ state: 'hidden' });
    await dialog.getByRole('button', { name: 'Send', exact: true }).click();

    await page.getByRole('row', { name: /key also in partition 2.*old/ }).waitFor();
    await page.getByText('1 key (1 in several partitions)').waitFor();
});
