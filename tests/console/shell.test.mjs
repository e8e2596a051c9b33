import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import test from 'node:test';
import { clipboard, openPage, run, startBroker, until } from './harness.mjs';

/** @import { Broker, Page } from './harness.mjs' */

/**
 * @param {Broker} broker
 * @param {string[]} names
 */
const createTopics = (broker, ...names) => Promise.all(names.map(name => broker.api('POST', 'topics', { name })));

/** @param {Page} page */
const ground = page => page.evaluate(() => getComputedStyle(document.body).backgroundColor);

/**
 * Calls a function of the page's shared modules.
 * @param {Page} page
 * @param {string} name
 * @param {unknown[]} values
 */
const call = (page, name, ...values) => page.evaluate(`import('./ui/index.js').then(ui => ui.${name}(...${JSON.stringify(values)}))`);

const LIGHT = 'rgb(255, 255, 255)', DARK = 'rgb(18, 20, 23)';

test('on one broker', async t => {
    const broker = await startBroker(t, { settings: { 'console.hosts': 'console.test' } });
    await createTopics(broker, 'orders', 'orders-archive', ...Array.from({ length: 80 }, (_, index) => `stock-${100 + index}`));

    await t.test('the theme follows the system, and a chosen one holds before any file has loaded', async t => {
        const page = await openPage(t, broker, '#/topics', { colorScheme: 'dark' });
        assert.equal(await ground(page), DARK);
        await page.emulateMedia({ colorScheme: 'light' });
        assert.equal(await ground(page), LIGHT);
        await page.getByRole('button', { name: 'Switch to the dark theme' }).click();
        assert.equal(await ground(page), DARK);

        await page.route(/\.(css|js)$/, () => {});
        await page.reload({ waitUntil: 'domcontentloaded' });
        assert.equal(await page.evaluate(() => getComputedStyle(document.documentElement).colorScheme), 'dark');
    });

    await t.test('the palette leads to a topic, a group, a client and an action, and dialogs return the focus', async t => {
        broker.python(t, `
from confluent_kafka import Consumer
consumer = Consumer({'bootstrap.servers': BOOTSTRAP, 'group.id': 'a/b c%20?', 'client.id': 'night-worker'})
consumer.subscribe(['orders'])
while True: consumer.poll(1)`);
        await until('the group', async () => (await broker.api('GET', 'groups')).groups.length > 0);
        const page = await openPage(t, broker, '#/connect');
        for (const [typed, heading] of [['orders', 'orders'], ['a/b', 'a/b c%20?'], ['night-w', 'night-worker']]) {
            await page.keyboard.press('Control+k');
            await page.keyboard.type(`${typed}\n`);
            await page.getByRole('heading', { name: heading, exact: true }).waitFor();
        }

        const link = page.getByRole('navigation').getByRole('link', { name: 'Topics' });
        await link.focus();
        await page.keyboard.press('Control+k');
        await page.keyboard.type('all keys\n');
        await page.getByRole('dialog', { name: 'Keys on this page' }).waitFor();
        await page.keyboard.press('Escape');
        assert.ok(await link.evaluate(element => element.matches(':focus-visible')));
        assert.equal(await page.getByRole('heading', { level: 1 }).textContent(), 'night-worker');
    });

    await t.test('Back restores the filter, the row and the scroll position', async t => {
        const page = await openPage(t, broker, '#/topics');
        await page.keyboard.type('/stock');
        await page.getByRole('row', { name: 'orders-archive' }).waitFor({ state: 'detached' });
        await page.getByRole('row', { name: 'stock-100' }).waitFor();
        for (const key of ['Enter', 'End', 'k', 'k']) await page.keyboard.press(key);
        const table = page.getByRole('grid'), position = await table.evaluate(element => element.scrollTop);
        assert.ok(position > 0);

        for (const back of [() => page.goBack(), () => page.keyboard.press('Escape')]) {
            await page.keyboard.press('Enter');
            await page.getByRole('heading', { name: 'stock-177' }).waitFor();
            await back();
            await page.getByRole('row', { name: 'stock-177', selected: true }).waitFor();
            assert.equal(await page.getByRole('searchbox').inputValue(), 'stock');
            assert.equal(await table.evaluate(element => element.scrollTop), position);
        }
    });

    await t.test("the curl line gives the page's data", async t => {
        const page = await openPage(t, broker, "#/topics?q=orders-a");
        await page.getByRole('row', { name: 'orders-archive' }).waitFor();
        await page.getByRole('button', { name: 'curl' }).click();
        await page.getByRole('dialog').getByRole('button', { name: 'Copy' }).first().click();
        await page.getByText('Copied').waitFor();
        const answer = JSON.parse(await run('sh', ['-c', `${await clipboard(page)} --silent --noproxy '*'`]));
        assert.deepEqual(answer.topics.map((/** @type {{name: string}} */ topic) => topic.name), ['orders-archive']);

        for (const word of [`it's $HOME "a" \\ \`b\`\n*`, '-%s\t1\x03!\u202e\n\n', "it's"]) {
            const quoted = await call(page, 'shellQuote', word);
            assert.equal(await run('sh', ['-c', `printf %s. ${quoted}`]), `${word}.`);
            assert.doesNotMatch(quoted, /(?!\n)[\p{Cc}\p{Cf}]/u);
        }
    });

    await t.test('copying works on an insecure origin, or says that it failed', async t => {
        const page = await openPage(t, { url: broker.url.replace('127.0.0.1', 'console.test') }, '#/topics');
        assert.equal(await page.evaluate(() => isSecureContext), false);
        const text = 'one\r\ntwo\u00a0\t😀 ';
        assert.equal(await call(page, 'copy', text), true);
        const reader = await page.context().newPage();
        await reader.goto(broker.url);
        assert.equal(await clipboard(reader), text);
        await reader.close();

        await page.evaluate(() => void (document.execCommand = () => false));
        await call(page, 'copy', 'by hand');
        assert.equal(await page.getByRole('dialog', { name: 'Copying failed' }).getByRole('textbox').inputValue(), 'by hand');
    });

    await t.test('one zone holds for all times, and a repeated hour has two', async t => {
        const page = await openPage(t, broker, '#/topics', { timezoneId: 'Europe/Berlin' });
        const summer = Date.parse('2026-10-25T00:30Z'), winter = Date.parse('2026-10-25T01:30Z');
        assert.deepEqual(await call(page, 'parseTime', '2026-10-25 02:30'), [summer, winter]);
        assert.deepEqual(await call(page, 'parseTime', '2026-10-25T02:30:00.000+01:00'), [winter]);
        for (const text of ['2026-03-29 02:30', '2026-02-30', '25:00', '']) assert.deepEqual(await call(page, 'parseTime', text), []);
        assert.equal(await call(page, 'formatIso', summer), '2026-10-25T02:30:00.000+02:00');
        assert.equal(await call(page, 'formatTime', '9223372036854775807'), '9223372036854775807');

        await page.getByRole('button', { name: /^UTC\+0[12]:00/ }).click();
        await page.getByRole('combobox', { name: 'Time zone' }).selectOption('Pacific/Marquesas');
        await page.reload();
        await page.getByRole('button', { name: 'UTC-09:30' }).waitFor();
        assert.equal(await call(page, 'formatDateTime', summer), '2026-10-24 15:00:00.000');
    });

    await t.test('large integers keep their digits', async t => {
        const page = await openPage(t, broker, '#/topics');
        assert.deepEqual(await call(page, 'parseJson', '{"a":[9007199254740993,12]}'), { a: ['9007199254740993', 12] });
        assert.equal(await call(page, 'formatCount', '9007199254740993'), '9,007,199,254,740,993');
    });

    await t.test('wrong addresses and damaged preferences break nothing', async t => {
        const page = await openPage(t, broker, '#/no/such/%E0%A4%A/page?%');
        await page.getByRole('heading', { name: 'No such page' }).waitFor();
        await page.evaluate(() => Object.assign(localStorage, { 'compat.zone': '"Mars/Base"', 'compat.theme': '{' }));
        await page.reload();
        await page.getByRole('button', { name: 'UTC', exact: true }).waitFor();
    });

    await t.test('the page works below a proxy path, with and without the last slash', async t => {
        const prefix = '/tools/kafka.dev';
        const proxy = createServer((incoming, outgoing) => {
            if (!incoming.url?.startsWith(prefix)) return void outgoing.writeHead(404).end();
            const options = { method: incoming.method, headers: incoming.headers, path: incoming.url.slice(prefix.length) || '/' };
            incoming.pipe(request(broker.url, options, answer => answer.pipe(outgoing.writeHead(answer.statusCode ?? 502, answer.headers))).on('error', () => outgoing.destroy()));
        }).listen(0, '127.0.0.1');
        t.after(() => proxy.close().closeAllConnections());
        await once(proxy, 'listening');
        const url = `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (proxy.address()).port}${prefix}`;
        for (const slash of ['', '/']) {
            const page = await openPage(t, { url: url + slash }, '#/topics?q=orders-a');
            await page.getByRole('row', { name: 'orders-archive' }).waitFor();
            assert.equal(page.url(), `${url}/#/topics?q=orders-a`);
            await page.close();
        }
    });

    await t.test('the page keeps its data while the broker is gone, and continues by itself', async t => {
        const page = await openPage(t, broker, '#/topics?q=orders');
        const row = page.getByRole('row', { name: 'orders-archive' }), line = page.getByText(/has not answered since \d\d:\d\d:\d\d/);
        await row.waitFor();
        await broker.stop();
        await line.waitFor();
        assert.ok(await row.isVisible());

        await broker.restart();
        await createTopics(broker, 'orders-new');
        await page.getByRole('row', { name: 'orders-new' }).waitFor();
        await line.waitFor({ state: 'detached' });
    });
});

test('read-only mode hides the actions, and the menu has only what applies', async t => {
    const broker = await startBroker(t, { settings: { 'console.access': 'read' } });
    await broker.kcat(['-P', '-t', 'orders'], 'hello\n');
    const page = await openPage(t, broker, '#/topics');
    await page.getByText('Read-only', { exact: true }).waitFor();
    await page.getByRole('row', { name: 'orders' }).waitFor();
    assert.equal(await page.getByRole('button', { name: /New topic/ }).count(), 0);
    assert.deepEqual(await page.getByRole('navigation').getByRole('link').allTextContents(), ['Overview', 'Topics', 'Groups', 'Clients', 'Examples', 'Broker']);

    await page.keyboard.press('Control+k');
    await page.keyboard.type('New topic');
    await page.getByText('Nothing has such a name').waitFor();
});

test('a fault shows on every page until it is ended', async t => {
    const broker = await startBroker(t, { settings: { 'faults.enable': true } });
    const page = await openPage(t, broker, '#/topics');
    await page.getByRole('navigation').getByRole('link', { name: 'Faults' }).waitFor();
    await broker.api('POST', 'faults', { api: 'Produce', answer: 'NOT_LEADER_OR_FOLLOWER' });
    const bar = page.getByRole('complementary', { name: 'Faults' });
    for (const name of ['Groups', 'Clients', 'Overview']) {
        await page.getByRole('navigation').getByRole('link', { name }).click();
        await bar.getByText('1 fault is on').waitFor();
    }

    // A second fault arrives between the click and its request.
    await page.route(/api\/v1\/faults/, async route => {
        if (route.request().method() === 'DELETE') await broker.api('POST', 'faults', { api: 'DeleteTopics', drop: true });
        await route.continue();
    });
    await bar.getByRole('button', { name: 'End the fault' }).click();
    await bar.getByText('DeleteTopics').waitFor();
    await page.unrouteAll({ behavior: 'wait' });
    await broker.api('POST', 'faults', { api: 'CreateTopics', drop: true });
    await bar.getByRole('button', { name: 'End all faults' }).click();
    await bar.waitFor({ state: 'detached' });
});
