// The list of a topic's records: order, live, search, time and columns.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { openPage, startBroker, until } from './harness.mjs';
import { createTopic, download, grid, numbers, pane, progress, rows, scrollThrough, shows } from './recordlist.mjs';

const broker = await startBroker({ after });

test('newest first is by time over all partitions and pages, while records arrive', async t => {
    const start = Date.now() - 1000;
    const record = (/** @type {number} */ n) => ({ value: String(n), partition: (n * n + (n >> 2)) % 3, timestamp: start + n });
    const send = (/** @type {number[]} */ list) => broker.api('POST', 'topics/order/records', list.map(record));
    await createTopic(broker, 'order', 3, numbers(300).map(record));
    const page = await openPage(t, broker, '#/topics/order');
    await grid(page).evaluate(table => table.scrollTop = 480);
    await until('the scrolled rows', async () => (await rows(page))[0][3] !== '299');
    const before = await rows(page);

    await send(numbers(12, 300));
    await page.getByRole('button', { name: '12 new' }).waitFor();
    assert.deepEqual(await rows(page), before);
    await page.getByRole('button', { name: '12 new' }).click();
    await until('the new rows', async () => (await rows(page))[0][3] === '311');

    // The later record arrives first.
    await broker.api('POST', 'topics/order/records', { ...record(313), partition: 0 });
    await until('the later record', async () => (await rows(page))[0][3] === '313');
    await broker.api('POST', 'topics/order/records', { ...record(312), partition: 1 });
    await until('the earlier record', async () => (await rows(page))[1][3] === '312');

    await grid(page).evaluate(table => table.scrollTop = 480);
    const seen = await scrollThrough(page, 314);
    assert.deepEqual(seen.map(cells => Number(cells[3])), numbers(314).reverse());
    await progress(page).getByText('314 rows').waitFor();
});

test('a search of a million records shows progress, stops and continues', async t => {
    await createTopic(broker, 'haystack', 3);
    for (const partition of [0, 1, 2]) {
        const lines = numbers(partition === 0 ? 333_334 : 333_333).map(n => partition === 1 && n === 10 ? '{"id":"needle"}' : `{"id":"hay-${n}"}`);
        await broker.kcat(['-P', '-t', 'haystack', '-p', String(partition)], lines.join('\n'));
    }
    const page = await openPage(t, broker, '#/topics/haystack?live=false');
    await grid(page).waitFor();
    // Short steps, each released by the test, make the result independent of the machine's speed.
    const held = /** @type {(() => void)[]} */ ([]);
    await page.route(/records\?.*q=/, route => void held.push(() => void route.continue({ url: route.request().url().replace(/maxMs=\d+/, 'maxMs=1') })));
    const read = async () => Number(/in ([\d,]+) of 1,000,000/.exec(await progress(page).innerText())?.[1].replaceAll(',', '') ?? 0);
    const advance = (/** @type {number} */ beyond) => until('progress', async () => await read() > beyond ? read() : (held.shift()?.(), 0));
    await page.getByRole('searchbox').fill('id=needle');
    await advance(await advance(0));

    const stopped = performance.now();
    await page.getByRole('button', { name: 'Stop' }).click();
    await progress(page).getByText(/^Stopped: 0 matches in [\d,]+ of 1,000,000 offsets\. Read: [\d,]+ to 333,33\d of partition \d/).waitFor();
    t.diagnostic(`stopped in ${Math.round(performance.now() - stopped)} ms`);
    await page.getByText('A part of the topic has not been read.').waitFor();

    await page.unrouteAll({ behavior: 'ignoreErrors' });
    await page.getByRole('button', { name: 'Continue' }).click();
    await shows(page, 1, ['1@10']);
    await progress(page).getByText('1 match in 1,000,000 offsets; all read').waitFor();
    t.diagnostic(await progress(page).innerText());
});

test('both of the repeated hours can be chosen, and table, address and export agree', async t => {
    const times = ['00:29', '00:30', '00:31', '01:29', '01:30', '01:31'];
    await createTopic(broker, 'night', 1, times.map(time => ({ value: time, timestamp: `2025-10-26T${time}:00Z` })));
    const page = await openPage(t, broker, '#/topics/night', { timezoneId: 'Europe/Berlin' });
    await grid(page).waitFor();
    for (const [hour, offset, count] of /** @type {const} */ ([['First', '+02:00', 2], ['Second', '+01:00', 5]])) {
        await page.keyboard.press('g');
        await page.getByLabel('Time in Europe/Berlin').fill('2025-10-26 02:30');
        await page.getByLabel(`${hour}: 02:30:00 ${offset}`).check();
        await page.getByRole('button', { name: 'Go', exact: true }).click();
        await shows(page, 3, times.slice(0, count).reverse());
        assert.equal((await rows(page))[0][0], `2025-10-26 02:30:00.000${offset}`);
        assert.ok(decodeURIComponent(page.url()).endsWith(`?at=2025-10-26T02:30:00.000${offset}`), page.url());

        await page.keyboard.press('e');
        await page.getByLabel('Format').selectOption('csv');
        const lines = String(await download(page, page.getByRole('link', { name: 'Download' }))).trim().split('\n');
        assert.equal(lines.length, 1 + count);
        assert.ok(lines[count].includes(`2025-10-26T02:30:00.000${offset}`), lines[count]);
        await page.keyboard.press('Escape');
    }

    const other = await openPage(t, broker, new URL(page.url()).hash, { timezoneId: 'Asia/Kolkata' });
    await shows(other, 3, times.slice(0, 5).reverse());
    assert.equal((await rows(other))[0][0], '2025-10-26 07:00:00.000');
    await other.getByRole('columnheader', { name: 'Time +05:30' }).waitFor();
    await other.getByRole('button', { name: 'Show newer' }).click();
    await shows(other, 3, times.toReversed());

    await page.keyboard.press('g');
    await page.getByLabel('Time in Europe/Berlin').fill('2025-03-30 02:30');
    await page.getByText('skip this time').waitFor();
    assert.ok(await page.getByRole('button', { name: 'Go', exact: true }).isDisabled());
});

test('the bar shows groups and hidden ranges, and moves the list in time', async t => {
    await createTopic(broker, 'bar', 1, numbers(5).map(n => ({ value: `v${n}`, timestamp: Date.now() - (5 - n) * 60_000 })));
    const client = broker.python(t, `
from confluent_kafka import Consumer, Producer, TopicPartition
Consumer({'bootstrap.servers': BOOTSTRAP, 'group.id': 'billing'}).commit(offsets=[TopicPartition('bar', 0, 2)], asynchronous=False)
p = Producer({'bootstrap.servers': BOOTSTRAP, 'transactional.id': 'shop-1', 'transaction.timeout.ms': 300000})
p.init_transactions(); p.begin_transaction(); p.produce('bar', 'open'); p.flush()
input(); p.commit_transaction()`);
    const page = await openPage(t, broker, '#/topics/bar');
    const bar = page.getByRole('group', { name: 'Log' });
    await bar.getByRole('link', { name: 'billing' }).waitFor();
    await bar.getByRole('img', { name: 'open transaction: offsets 5 to 5 of partition 0' }).waitFor();
    await shows(page, 3, ['open transactionopen', 'v4', 'v3', 'v2', 'v1', 'v0']);

    client.child.stdin.write('\n');
    await shows(page, 3, ['commit marker', 'open', 'v4', 'v3', 'v2', 'v1', 'v0']);
    await bar.getByRole('img').waitFor({ state: 'detached' });

    await bar.getByRole('slider').press('Home');
    await shows(page, 3, ['v0']);
    await bar.getByRole('slider').press('End');
    await until('the newest rows', async () => (await rows(page)).length === 7 && !page.url().includes('at='));
});

test('the address holds search, partition, order and columns, and Back restores the row', async t => {
    await createTopic(broker, 'view', 2, numbers(200).map(n => ({
        key: `k${n}`, value: `{"n":${n},"id":9007199254740993,"status":"${n % 4 < 2 ? 'ok' : 'failed'}"}`, partition: n % 2, headers: [['trace', `t${n}`]],
    })));
    const page = await openPage(t, broker, '#/topics/view');
    await page.getByRole('searchbox').fill('status=failed n<12');
    await page.getByLabel('Partition').selectOption('1');
    await page.getByLabel('Order').selectOption('oldest');
    await shows(page, 2, ['k3', 'k7', 'k11']);
    await page.getByRole('button', { name: 'Columns…' }).click();
    for (const name of ['id', 'header.trace']) await page.getByRole('button', { name, exact: true }).click();
    await page.getByRole('button', { name: 'Show', exact: true }).click();
    await shows(page, 4, ['t3', 't7', 't11']);

    const other = await openPage(t, broker, new URL(page.url()).hash);
    await shows(other, 3, Array(3).fill('9007199254740993'));
    await other.getByRole('searchbox').fill('"open');
    await other.getByRole('alert').waitFor();
    await other.getByRole('searchbox').fill('');
    await until('all rows', async () => (await rows(other)).length > 20);
    await grid(other).press('End');
    const selected = other.getByRole('row', { selected: true });
    const [text, box] = [await selected.innerText(), await selected.boundingBox()];
    await other.getByRole('navigation').getByRole('link', { name: 'Groups' }).click();
    await grid(other).waitFor({ state: 'detached' });
    await other.goBack();
    assert.equal(await selected.innerText(), text);
    assert.deepEqual(await selected.boundingBox(), box);
});

test('"Latest per key" follows changes and deletions, and shows an earlier time', async t => {
    const start = Date.now() - 60_000;
    await createTopic(broker, 'table', 1, [['a', '1'], ['b', '2'], ['a', '3']].map(([key, value], n) => ({ key, value, timestamp: start + n })));
    const page = await openPage(t, broker, '#/topics/table');
    await page.getByLabel('Records shown').selectOption('latest');
    await shows(page, 3, ['3', '2']);
    await broker.api('POST', 'topics/table/records', [{ key: 'b', value: null }, { key: 'a', value: '4' }]);
    await shows(page, 3, ['4']);
    await page.goto(`${page.url()}&at=${new Date(start + 1).toISOString()}`);
    await shows(page, 3, ['2', '1']);
});

test('"From now on" hides earlier records, also after a reload, and a pause loses nothing', async t => {
    await createTopic(broker, 'now', 2, [{ value: 'old' }]);
    const page = await openPage(t, broker, '#/topics/now');
    await shows(page, 3, ['old']);
    await page.getByRole('button', { name: 'From now on' }).click();
    await page.getByText('No records since then').waitFor();
    await broker.kcat(['-P', '-t', 'now', '-p', '1'], 'a');
    await shows(page, 3, ['a']);
    await page.reload();
    await shows(page, 3, ['a']);

    await page.keyboard.press('l');
    await page.getByRole('button', { name: 'Live', pressed: false }).waitFor();
    await broker.kcat(['-P', '-t', 'now', '-p', '1'], 'b\nc');
    await page.keyboard.press('l');
    await shows(page, 3, ['c', 'b', 'a']);
    await page.getByLabel('Order').selectOption('oldest');
    await shows(page, 3, ['a', 'b', 'c']);
    await broker.kcat(['-P', '-t', 'now', '-p', '1'], 'd');
    await shows(page, 3, ['a', 'b', 'c', 'd']);
});

test('the list follows a topic that is emptied or created again', async t => {
    await createTopic(broker, 'again', 1, [{ value: 'a' }, { value: 'b' }]);
    const page = await openPage(t, broker, '#/topics/again/0/0');
    await shows(page, 3, ['b', 'a']);
    await broker.api('POST', 'topics/again/empty', {});
    await page.getByText('No records yet').waitFor();
    await page.keyboard.press('t');
    await pane(page).waitFor({ state: 'detached' });
    await broker.api('DELETE', 'topics/again');
    await createTopic(broker, 'again', 1, numbers(3).map(n => ({ value: `new ${n}` })));
    await shows(page, 3, ['new 2', 'new 1', 'new 0']);
});
