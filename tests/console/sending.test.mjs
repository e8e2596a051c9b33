// The dialogs that write records do what they show, in the words of their form.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { confirm } from './confirm.mjs';
import { openPage, startBroker, until } from './harness.mjs';
import { field, openEditor, read, send, write } from './recordedit.mjs';
import { createTopic, grid, shows } from './recordlist.mjs';

/** @import { Page } from './harness.mjs' */

const broker = await startBroker({ after });

/** @param {Page} page @param {string} name */
const button = (page, name) => page.getByRole('button', { name, exact: true }).first();

/** @param {Page} page */
const plan = page => page.getByRole('group', { name: 'Plan' });

/**
 * Begins an import of two records. Its request waits until the test continues or answers it.
 * @param {Page} page
 * @returns {Promise<import('playwright-core').Route>}
 */
async function beginImport(page) {
    const held = new Promise(resolve => void page.route(/[?&]planId=/, resolve, { times: 1 }));
    await button(page, 'Import…').click();
    await page.getByLabel('File').setInputFiles({ name: 'two.jsonl', mimeType: 'text/plain', buffer: Buffer.from('{"value":"a"}\n{"value":"b"}') });
    await plan(page).getByText('Send 2 records').waitFor();
    await button(page, 'Import').click();
    return held;
}

test('a file that is chosen again is read again, and the import sends what its preview showed', async t => {
    const folder = mkdtempSync(join(tmpdir(), 'compat-import-')), file = join(folder, 'records.jsonl');
    t.after(() => rmSync(folder, { recursive: true }));
    await createTopic(broker, 'files');
    const page = await openPage(t, broker, '#/topics/files');
    await button(page, 'Import…').click();
    writeFileSync(file, '{"value":"a"}\n{"value":');
    await page.getByLabel('File').setInputFiles(file);
    await plan(page).getByText('Line 2').waitFor();

    writeFileSync(file, '{"value":"a"}\n{"value":"b"}\n');
    await page.getByLabel('File').setInputFiles(file);
    await plan(page).getByText('Send 2 records').waitFor();
    writeFileSync(file, '{"value":"changed"}\n');
    await confirm(page, 'records.jsonl, 28 B', 'Import');
    await shows(page, 3, ['b', 'a']);
});

test('a running import shows its progress and that it cannot stop, and its end leaves another dialog open', async t => {
    await createTopic(broker, 'running', 1, [{ value: 'earlier' }]);
    const page = await openPage(t, broker, '#/topics/running');
    await shows(page, 3, ['earlier']);
    const request = await beginImport(page);
    await plan(page).getByText('cannot stop').waitFor();
    await plan(page).getByText('grown by 0 records').waitFor();
    const response = await request.fetch();
    await plan(page).getByText('The topic has grown by 2 records. The import has 2.').waitFor();
    assert.equal(await button(page, 'Cancel').count(), 0);

    await button(page, 'Close').click();
    await button(page, 'New record').click();
    await field(page, 'Value').fill('typed');
    await request.fulfill({ response });
    await page.locator('.banner').getByText('This is done').waitFor();
    assert.equal(await field(page, 'Value').inputValue(), 'typed');
});

test('an import that fails after its dialog was closed says so', async t => {
    await createTopic(broker, 'failing');
    const page = await openPage(t, broker, '#/topics/failing');
    const request = await beginImport(page);
    await button(page, 'Close').click();
    await broker.api('DELETE', 'topics/failing');
    await request.continue();
    const banner = page.getByRole('alert').filter({ hasText: /Import records.*nothing was done/ });
    await banner.getByRole('button', { name: 'Dismiss' }).click();
    await banner.waitFor({ state: 'detached' });
});

test('another format converts the stored bytes, or is refused', async t => {
    const value = Buffer.from('\ufeffé\r\nb');
    await createTopic(broker, 'converted');
    await write(broker, 'converted', { key: Buffer.from('12'), value, headers: [['h', Buffer.from([0xff, 0x41])]] });
    const page = await openPage(t, broker, '#/topics/converted');
    await openEditor(page, 'converted', 0, '&valueFormat=hex');
    const format = (/** @type {string} */ part) => page.getByLabel(`Format of the ${part}`);

    await format('value').selectOption('int');
    await page.getByText('The value cannot be converted to Integer').waitFor();
    await format('value').selectOption('null');
    await format('value').selectOption('text');
    assert.equal(await field(page, 'Value').inputValue(), '\ufeffé\nb');
    await format('key').selectOption('hex');
    assert.equal(await field(page, 'Key').inputValue(), '31 32');
    await format('header 1 value').selectOption('text');
    await page.getByText('The header 1 value cannot be converted to Text').waitFor();
    assert.equal(await format('header 1 value').inputValue(), 'hex');

    await send(page);
    assert.deepEqual(await read(broker, 'converted', 1), await read(broker, 'converted', 0));
});

test('a new record follows a key that librdkafka has placed, and the preview names the partition', async t => {
    // Of three partitions, librdkafka chooses 0 for this key, and Java 2.
    await createTopic(broker, 'placed', 3);
    await broker.kcat(['-P', '-t', 'placed', '-k', 'k0'], 'first');
    const page = await openPage(t, broker, '#/topics/placed?new=true');
    await field(page, 'Key').fill('k0');
    await confirm(page, 'Put 1 in partition 0', 'Send');
    await page.getByText('Sent as 0@1').waitFor();
});

test('a double click and a held Enter key in First steps each send one record', async t => {
    const page = await openPage(t, broker, '#/?start=true&topic=once');
    let posts = 0;
    page.on('request', request => posts += Number(request.method() === 'POST'));
    await button(page, 'Send').click();
    await page.getByText('Stored at offset 0').waitFor();
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });

    await page.getByLabel('Value', { exact: true }).fill('held');
    await page.getByText(/Stored at offset/).waitFor();
    await page.keyboard.down('Enter');
    await page.getByRole('region', { name: 'Newest records' }).getByText('held').waitFor();
    await page.keyboard.down('Enter');
    await page.keyboard.up('Enter');
    await page.getByText(/Stored at offset/).waitFor();
    assert.equal(posts, 2);
});

test('Go to time takes milliseconds and a distance from now', async t => {
    const hoursAgo = (/** @type {number} */ hours) => Date.now() - hours * 3_600_000;
    const oldest = hoursAgo(5);
    await createTopic(broker, 'times', 1, [oldest, hoursAgo(3), hoursAgo(1)].map((timestamp, index) => ({ timestamp, value: `v${index}` })));
    const page = await openPage(t, broker, '#/topics/times');
    for (const [text, ...values] of [['-2h', 'v1', 'v0'], [String(oldest), 'v0']]) {
        await page.getByRole('button', { name: /^Go to time|^At / }).click();
        await page.getByLabel('Time in UTC').fill(text);
        await button(page, 'Go').click();
        await shows(page, 3, values);
    }
});

test('refusals have the words of the form', async t => {
    await createTopic(broker, 'words', 1, [], { 'message.timestamp.before.max.ms': '60000' });
    const page = await openPage(t, broker, '#/topics/words?new=true');
    await field(page, 'Time').fill('-2h');
    await plan(page).getByText(/^The timestamp .* With an empty “Time”/).waitFor();
    await field(page, 'Partition').fill('7');
    await plan(page).getByText(/^The topic words has no partition 7\..* With an empty “Partition”/).waitFor();

    await broker.api('POST', 'groups/emptied/offsets', { to: 'earliest', topics: ['words'] });
    await page.route(/groups\/emptied\/offsets/, route => route.fulfill({
        status: 409, json: { error: 'CONFLICT', message: 'Name the topics, as in {"topics":["orders"]}.' },
    }));
    await page.goto(`${broker.url}#/groups/emptied?move=true`);
    await plan(page).getByText('Name the topics.').waitFor();
});

test('one Back does not discard a typed record', async t => {
    await createTopic(broker, 'back');
    const page = await openPage(t, broker, '#/topics');
    await page.getByRole('row', { name: /\bback\b/ }).click();
    await button(page, 'New record').click();
    await field(page, 'Value').fill('a long text');
    await page.evaluate(() => history.back());
    await page.getByText('Go back again').waitFor();
    await until('the address of the topic', () => page.url().endsWith('#/topics/back'));
    assert.equal(await field(page, 'Value').inputValue(), 'a long text');

    await page.evaluate(() => history.back());
    await page.getByRole('heading', { name: 'Topics', exact: true }).waitFor();
});

test('on a phone, records have dates and the value has the width of the dialog', async t => {
    await createTopic(broker, 'phone', 1, [{ timestamp: '2020-03-04T05:06:07.089Z', value: 'a' }]);
    const page = await openPage(t, broker, '#/topics/phone', { viewport: { width: 360, height: 640 }, hasTouch: true, isMobile: true });
    await shows(page, 2, ['a']);
    const time = grid(page).getByRole('gridcell').first();
    assert.equal(await time.innerText(), '2020-03-04 05:06:07');
    assert.equal(await time.evaluate(cell => cell.scrollWidth - cell.clientWidth), 0);

    await openEditor(page, 'phone', 0);
    assert.ok(Number((await field(page, 'Value').boundingBox())?.width) > 280);
});
