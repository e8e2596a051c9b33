// Send again changes only what the user has edited, or says what else it changes.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { openPage, run, startBroker } from './harness.mjs';
import { field, openEditor, read, register, replaceWord, send, write } from './recordedit.mjs';
import { createTopic } from './recordlist.mjs';

/** @typedef {import('./recordedit.mjs').Stored} Stored */

const broker = await startBroker({ after }, { settings: { 'schema.registry.listeners': 'http://127.0.0.1:0' } });
const text = (/** @type {string} */ content) => Buffer.from(content);

/**
 * Writes the first record of a new topic, and opens its editor.
 * @param {import('node:test').TestContext} t
 * @param {string} topic
 * @param {Partial<Stored>} record
 */
async function edit(t, topic, record, query = '') {
    await createTopic(broker, topic);
    await write(broker, topic, { key: null, value: null, headers: [], ...record });
    const page = await openPage(t, broker, `#/topics/${topic}`);
    await openEditor(page, topic, 0, query);
    return page;
}

/** @param {import('./harness.mjs').Page} page @param {string} name */
async function typeAndDelete(page, name) {
    await field(page, name).press('x');
    await field(page, name).press('Backspace');
}

test('a value keeps its CRLF, and a new line gets it too', async t => {
    const page = await edit(t, 'crlf', { value: text('one\r\ntwo\r\n') });
    await replaceWord(page, 'Value', 'two', 'new\nlines');
    await send(page);
    assert.equal(String((await read(broker, 'crlf', 1)).value), 'one\r\nnew\r\nlines\r\n');
});

test('a JSON Schema value keeps its spaces and digits, and an edit of its spaces counts', async t => {
    const { number } = await register(broker, 'spaces-value', 'JSON', '{"type":"object","properties":{"status":{"type":"string"}}}');
    const valueOf = (/** @type {string} */ json) => Buffer.concat([number, text(json)]);
    const page = await edit(t, 'spaces', { value: valueOf('{"status": "new", "p": 1.10}') });
    await replaceWord(page, 'Value', 'new', 'paid');
    await send(page);
    assert.deepEqual((await read(broker, 'spaces', 1)).value, valueOf('{"status": "paid", "p": 1.10}'));

    await openEditor(page, 'spaces', 0);
    await replaceWord(page, 'Value', '"new"', '7');
    await page.getByRole('dialog').getByText('cannot be serialized').waitFor();
    await replaceWord(page, 'Value', '7', '  "new"');
    await send(page);
    assert.deepEqual((await read(broker, 'spaces', 2)).value, valueOf('{"status":   "new", "p": 1.10}'));
});

test('a key and a header keep their line breaks', async t => {
    const page = await edit(t, 'breaks', { key: text('a\nb'), headers: [['h', text('a\nb')]] });
    await replaceWord(page, 'Key', 'b', 'bc');
    await replaceWord(page, 'Header 1 value', 'b', 'bc');
    await send(page);
    assert.deepEqual(await read(broker, 'breaks', 1), { key: text('a\nbc'), value: null, headers: [['h', text('a\nbc')]] });
});

test('a key and a value that are too long to show stay, unless a text replaces them', async t => {
    const long = text('x'.repeat(300_000));
    const page = await edit(t, 'long', { key: long, value: long });
    await typeAndDelete(page, 'Key');
    await typeAndDelete(page, 'Value');
    await page.getByLabel('Format of the value').selectOption('hex');
    await send(page);
    const copy = await read(broker, 'long', 1);
    assert.ok(copy.key?.equals(long) && copy.value?.equals(long), `sizes ${copy.key?.length} and ${copy.value?.length}`);

    await openEditor(page, 'long', 0);
    await field(page, 'Value').fill('short');
    assert.match(await send(page), /The original value of 293 KB is not shown\. This text replaces all of it/);
    assert.equal(String((await read(broker, 'long', 2)).value), 'short');
});

test('null and empty parts stay what they are after a character is typed and deleted', async t => {
    const original = /** @type {Stored} */ ({ key: text(''), value: null, headers: [['h', null]] });
    const page = await edit(t, 'nothing', original);
    for (const name of ['Key', 'Value', 'Header 1 value']) await typeAndDelete(page, name);
    await send(page);
    assert.deepEqual(await read(broker, 'nothing', 1), original);
});

test('a header name that is too long to show is not cut', async t => {
    const headers = /** @type {Stored['headers']} */ ([['n'.repeat(70_000), text('a')], ['other', text('b')]]);
    const page = await edit(t, 'names', { value: text('v'), headers });
    assert.match(await send(page), /too many or too long to edit/);
    assert.deepEqual((await read(broker, 'names', 1)).headers, headers);
});

test('invalid UTF-8 stays in a header name, and gets a warning in a value that is read as text', async t => {
    await createTopic(broker, 'invalid');
    await run('sh', ['-c', String.raw`printf 'word \377' | kcat -b ${broker.bootstrap} -P -t invalid -H "$(printf 'n\377')=v"`]);
    const page = await openPage(t, broker, '#/topics/invalid');
    await openEditor(page, 'invalid', 0, '&valueFormat=text');
    await replaceWord(page, 'Value', 'word', 'other');
    const said = await send(page);
    assert.match(said, /The value loses bytes that you did not edit/);
    const headers = await run('sh', ['-c', `kcat -b ${broker.bootstrap} -C -t invalid -o 1 -e -q -f %h | od -An -tx1`]);
    assert.equal(headers.trim(), '6e ff 3d 76');
});
