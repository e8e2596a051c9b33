// The live list under load, in many tabs, and across a restart.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openPage, startBroker, until } from './harness.mjs';
import { createTopic, grid, numbers, pane, progress, rows, scrollThrough, shows } from './recordlist.mjs';

test('live continues in eight tabs and after a restart, without a gap or a double', async t => {
    const broker = await startBroker(t);
    await createTopic(broker, 'tabs', 1, [{ value: '0' }]);
    const pages = [await openPage(t, broker, '#/topics/tabs')];
    // The browser loads a tab's icon at a time of its choice, which may be while the broker is stopped.
    await pages[0].context().route('**/icon.svg', route => route.fulfill({ contentType: 'image/svg+xml', body: '<svg xmlns="http://www.w3.org/2000/svg"/>' }));
    while (pages.length < 8) {
        pages.push(await pages[0].context().newPage());
        await pages.at(-1)?.goto(pages[0].url());
    }
    await broker.kcat(['-P', '-t', 'tabs'], '1\n2');
    for (const page of pages) await shows(page, 3, ['2', '1', '0']);

    await broker.stop();
    await pages[0].getByText(/does not answer|not answered|gone/).first().waitFor();
    await shows(pages[0], 3, ['2', '1', '0']);
    await broker.restart();
    await broker.kcat(['-P', '-t', 'tabs'], '3\n4');
    for (const page of pages) await shows(page, 3, ['4', '3', '2', '1', '0']);
});

test('at 10,000 records a second the page counts what it leaves out, and stays usable', async t => {
    const broker = await startBroker(t);
    await createTopic(broker, 'flood', 1, [{ value: 'first' }]);
    const page = await openPage(t, broker, '#/topics/flood');
    await grid(page).waitFor();
    await page.evaluate(() => new PerformanceObserver(list => list.getEntries().forEach(({ duration }) => {
        document.body.dataset.longest = String(Math.max(Math.round(duration), Number(document.body.dataset.longest ?? 0)));
    })).observe({ type: 'longtask' }));
    const producer = broker.python(t, `
import select, sys
from confluent_kafka import Producer
p, n = Producer({'bootstrap.servers': BOOTSTRAP}), 0
while not select.select([sys.stdin], [], [], 0.09)[0]:
    for n in range(n + 1, n + 1001): p.produce('flood', '{"n":%d,"status":"paid"}' % n)
    p.poll(0)
p.flush(); print('last', n)`);
    await until('rows that were left out', async () => Number(/up to ([\d,]+) more/.exec(await progress(page).innerText())?.[1].replaceAll(',', '')) > 20_000);

    await page.keyboard.press('j');
    await page.keyboard.press('Enter');
    await pane(page).getByRole('group', { name: 'Value' }).getByText('"status": "paid"').waitFor();
    const held = await rows(page);
    await page.getByRole('button', { name: /^\d+,\d+ new/ }).waitFor();
    assert.deepEqual(await rows(page), held);
    assert.ok(held.length < 200);

    producer.child.stdin.write('\n');
    const last = Number((await producer.printed(/last (\d+)/))[1]);
    await page.keyboard.press('t');
    await until('the last record', async () => (await rows(page))[0][1] === `0@${last}`);
    t.diagnostic(`${last} records; the longest task took ${await page.evaluate(() => document.body.dataset.longest ?? 'less than 50')} ms`);

    let next = last;
    for (const cells of await scrollThrough(page, 1200)) {
        const leftOut = /^([\d,]+) records? left out/.exec(cells[0]);
        if (!leftOut) assert.equal(cells[1], `0@${next}`);
        next -= leftOut ? Number(leftOut[1].replaceAll(',', '')) : 1;
    }
});

test('a gap can be read, and a list that was cut continues where it ends', async t => {
    const broker = await startBroker(t);
    await createTopic(broker, 'bursts', 1, [{ value: '0' }]);
    const page = await openPage(t, broker, '#/topics/bursts');
    await grid(page).waitFor();
    await page.keyboard.press('j');
    await broker.kcat(['-P', '-t', 'bursts'], numbers(7000, 1).join('\n'));
    await page.getByRole('button', { name: '7,000 new' }).click();
    await progress(page).getByText('1,001 shown, up to 6,000 more').waitFor();

    await grid(page).press('End');
    await page.getByRole('row', { name: '6,000 records left out' }).click();
    await progress(page).getByText('1,501 shown, up to 5,500 more').waitFor();
    for (let left = 5500; left > 2000; left -= 500) {
        await grid(page).press('End');
        await page.getByRole('row', { name: `${left.toLocaleString('en')} records left out` }).click();
        await page.getByRole('row', { name: `${left.toLocaleString('en')} records left out` }).waitFor({ state: 'detached' });
    }
    await until('a full list', async () => (await grid(page).press('End'), page.getByRole('button', { name: 'Next 5,000' }).isVisible()));
    await grid(page).press('End');
    const end = Number((await rows(page)).at(-1)?.[3]);
    assert.equal(7001 - end, Number(await grid(page).getAttribute('aria-rowcount')) - 1);
    await page.getByRole('button', { name: 'Next 5,000' }).click();
    await until('the next rows', async () => (await rows(page))[0][3] === String(end - 1));
});
