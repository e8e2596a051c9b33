// Edits one word of generated records in the browser, and compares all other bytes.
// COMPAT_EDIT_SEED chooses other records, and COMPAT_EDIT_ROUNDS repeats each kind with new ones.
import assert from 'node:assert/strict';
import test from 'node:test';
import { openPage, startBroker } from './harness.mjs';
import * as cases from './recordcases.mjs';
import { openEditor, read, register, replaceWord, send, write } from './recordedit.mjs';
import { createTopic } from './recordlist.mjs';

/** @typedef {import('./recordcases.mjs').Part} Part */
/** @typedef {import('./recordcases.mjs').Random} Random */
/** @typedef {import('./recordedit.mjs').Stored} Stored */
/** @typedef {'key' | 'value' | 'header name' | 'header value'} Place */
/** @typedef {{name: string, topic: string, places: Place[], generate: (random: Random) => Part}} Kind */

const SEED = Number(process.env.COMPAT_EDIT_SEED ?? 1);
const ROUNDS = Number(process.env.COMPAT_EDIT_ROUNDS ?? 1);
const WORD = 'WORD';

/** @type {Kind[]} */
const PLAIN_KINDS = [
    { name: 'text', topic: 'plain', places: ['key', 'value', 'header name', 'header value'], generate: cases.plainText },
    { name: 'JSON', topic: 'plain', places: ['key', 'value', 'header value'], generate: cases.json },
    { name: 'binary', topic: 'plain', places: ['key', 'value', 'header value'], generate: cases.binary },
    { name: 'text with NUL', topic: 'plain', places: ['key', 'value'], generate: cases.chosenText },
    { name: 'windowed', topic: 'plain', places: ['key'], generate: cases.windowedKey },
    { name: 'Connect', topic: 'plain', places: ['key', 'value'], generate: cases.connect },
];

/** @param {import('./harness.mjs').Broker} broker */
async function createSchemaKinds(broker) {
    const kinds = /** @type {Kind[]} */ ([]);
    const generators = { AVRO: cases.avro, PROTOBUF: cases.protobuf, JSON: cases.json };
    for (const type of /** @type {const} */ (['AVRO', 'PROTOBUF', 'JSON'])) {
        const topic = type.toLowerCase();
        const generate = generators[type];
        await createTopic(broker, topic);
        await register(broker, `${topic}-key`, type, cases.SCHEMAS[type]);
        const ids = await register(broker, `${topic}-value`, type, cases.SCHEMAS[type]);
        const index = type === 'PROTOBUF' ? [0] : [];
        for (const place of /** @type {const} */ (['number', 'guid', 'header'])) {
            const withId = (/** @type {Random} */ random) => cases.withId(generate(random), place, ids, index);
            kinds.push({ name: `${type} with a ${place}`, topic, places: ['key', 'value'], generate: withId });
        }
        const unprefixed = (/** @type {Random} */ random) => ({ ...generate(random), format: 'unprefixed' });
        kinds.push({ name: `${type} without an id`, topic, places: ['value'], generate: unprefixed });
    }
    return kinds;
}

/**
 * Puts a part into a record whose other parts are random.
 * @param {Random} random
 * @param {Part} part
 * @param {Place} place
 * @returns {(word: string) => Stored}
 */
function surround(random, part, place) {
    const anyBytes = () => random.pick([null, Buffer.alloc(0), Buffer.from(cases.textOf(random)), cases.binaryOf(random)]);
    const anyHeader = () => /** @type {Stored['headers'][0]} */ ([cases.textOf(random), anyBytes()]);
    const [name, value] = anyHeader();
    const others = { key: anyBytes(), value: anyBytes(), headers: [anyHeader(), ...random.some(2, anyHeader)] };
    if (part.idHeader) others.headers.push([`__${place}_schema_id`, part.idHeader]);
    return word => {
        const bytes = part.bytesWith(word);
        if (place === 'header name') return { ...others, headers: [[String(bytes), value], ...others.headers] };
        if (place === 'header value') return { ...others, headers: [[name, bytes], ...others.headers] };
        return { ...others, [place]: bytes };
    };
}

/**
 * @param {import('./harness.mjs').Broker} broker
 * @param {import('./harness.mjs').Page} page
 * @param {Random} random
 * @param {Kind} kind
 * @param {Place} place
 */
async function checkEdit(broker, page, random, { topic, generate }, place) {
    const part = generate(random);
    const recordWith = surround(random, part, place);
    const replacement = random.pick(['x', 'a longer text', 'né😀']);
    const shown = (/** @type {string} */ word) => part.isHex ? Buffer.from(word).toString('hex').replace(/..(?!$)/g, '$& ') : word;
    const label = { key: 'Key', value: 'Value', 'header name': 'Header 1 name', 'header value': 'Header 1 value' }[place];
    const offset = await write(broker, topic, recordWith(WORD));
    assert.deepEqual(await read(broker, topic, offset), recordWith(WORD));

    await openEditor(page, topic, offset, part.format ? `&${place}Format=${part.format}` : '');
    await replaceWord(page, label, shown(WORD), shown(replacement));
    const said = await send(page);
    assert.doesNotMatch(said, /you did not edit/);
    if (!part.isUnusual) assert.deepEqual(await read(broker, topic, offset + 1), recordWith(replacement));
}

test(`an edit changes only its own bytes, unless an encoder would write the others differently (COMPAT_EDIT_SEED=${SEED})`, async t => {
    const broker = await startBroker(t, { settings: { 'schema.registry.listeners': 'http://127.0.0.1:0' } });
    await createTopic(broker, 'plain');
    const kinds = [...PLAIN_KINDS, ...await createSchemaKinds(broker)];
    const page = await openPage(t, broker, '#/topics');
    const random = cases.randomOf(SEED);
    for (let round = 1; round <= ROUNDS; round++) {
        for (const kind of kinds) {
            for (const place of kind.places) {
                await t.test(`${kind.name}: ${place} (seed ${SEED}, round ${round})`, async () => {
                    // A failed case may have left its dialog open.
                    if (await page.getByRole('dialog').count() > 0) await page.reload();
                    await checkEdit(broker, page, random, kind, place);
                });
            }
        }
    }
});
