// Patterns, warnings, shared clusters and large counts. The type checker also verifies each @ts-expect-error.
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { test } from 'node:test';
import { startKafka, withKafka } from 'compat-kafka';

const missed = /** @type {const} */ ({ api: 'Produce', drop: true });

class Hidden {
    #id = 2;
    get id() {
        return this.#id;
    }
}

class Order {
    id = 2;
    describe = () => `Order ${this.id}`;
}

test('a pattern that JSON would lose is refused', () => withKafka(async (kafka) => {
    await kafka.send('orders', { value: { id: 1 } });
    /** @type {import('compat-kafka').Match[]} */
    const matches = [
        { value: new Map([['id', 2]]) },
        { value: Promise.resolve({ id: 2 }) },
        { value: { id: () => false } },
        { value: { customer: { name: /a/ } } },
        { value: { id: 1, name: /a/ } },
        // @ts-expect-error
        { key: Symbol('id') },
        { value: { id: 2n } },
        { headers: { trace: /a/ } },
        // @ts-expect-error
        { headers: () => false },
        { value: { toJSON: () => undefined } },
        { value: { lines: [{ name: /a/ }] } },
        { value: NaN },
        { value: new Date('never') },
        { value: new Hidden() },
        { value: new Error('failed') },
        { where: undefined },
    ];
    for (const match of matches) {
        await assert.rejects(kafka.expectRecord('orders', match), TypeError);
        await assert.rejects(kafka.expectNoRecord('orders', { ...match, withinMs: 0 }), TypeError);
    }

    // @ts-expect-error
    await assert.rejects(kafka.expectRecord('orders', /paid/), TypeError);
    await assert.rejects(kafka.send('orders', { value: new Map() }), TypeError);
}));

test('patterns select their record', () => withKafka(async (kafka) => {
    const at = new Date('2026-01-31T10:00:00Z');
    const order = { id: 2, at, customer: { note: undefined } };
    await kafka.send('orders', { key: '0', value: null });
    await kafka.send('orders', { key: '1', value: { id: 1, customer: { note: 'a' } } });
    await kafka.send('orders', { key: '2', value: { ...order, at: at.getTime() } });
    await kafka.send('orders', { value: 7, valueFormat: 'int' });
    /** @type {import('compat-kafka').Match[]} */
    const matches = [
        { value: order },
        { value: /** @type {import('compat-kafka').Data} */ (order) },
        { value: /** @type {Record<string, unknown>} */ (order) },
        { value: { id: /** @type {unknown} */ (2) } },
        { value: { customer: { note: undefined } } },
        { value: { at } },
        { value: new Order() },
        { value: async ({ id }) => id === 2 },
        { key: /\d/g, value: /"id":2/ },
        { key: (key) => key === '2' },
    ];
    for (const match of matches) {
        assert.equal((await kafka.expectRecord('orders', match)).offset, 2);
    }

    assert.deepEqual((await kafka.expectRecord('orders', { noKey: true })).valueBytes, Buffer.from([0, 0, 0, 7]));
    await assert.rejects(kafka.expectNoRecord('orders', { value: (value) => value.missing.id === 1, withinMs: 0 }), TypeError);
}));

test('null and undefined hide no record', () => withKafka(async (kafka) => {
    await kafka.send('orders', { key: '1', value: { id: 1 } });
    await assert.rejects(kafka.expectRecord('orders', { value: { id: undefined }, withinMs: 50 }), /value.id is undefined/);
    await assert.rejects(kafka.expectRecord('orders', { key: undefined }), /key: undefined matched '1'/);
    for (const value of [null, undefined, { id: undefined }]) {
        await assert.rejects(kafka.expectNoRecord('orders', { value, withinMs: 0 }), assert.AssertionError);
    }
}));

test('undefined beside data, and null without a key, are findings', () => withKafka(async (kafka) => {
    await kafka.send('orders', { value: { id: 1, time: 5 } });
    await assert.rejects(kafka.expectRecord('orders', { value: { id: 1, time: undefined, note: undefined } }), /value.time: undefined matched 5/);
    await assert.rejects(kafka.expectRecord('orders', { value: null }), /value: null matched.*\n.*other-form/);
}));

test('a Map or NaN beside data matches only its JSON form, which is a finding', () => withKafka(async (kafka) => {
    /** @type {Record<string, unknown>} */
    const order = { id: 1, tags: new Map(), total: NaN };
    await kafka.send('orders', { value: { ...order, tags: { a: 1 } } });
    await kafka.send('orders', { value: order });
    await assert.rejects(kafka.expectRecord('orders', { value: order }), /value.total: NaN matched its JSON form null/);
    await assert.rejects(kafka.expectNoRecord('orders', { value: order, withinMs: 0 }), assert.AssertionError);
    await assert.rejects(kafka.expectNoRecord('orders', { value: { ...order, id: 2 }, withinMs: 0 }), /value.total: NaN was compared as its JSON form null/);
}));

test('a member that JSON shortens does not match other data', () => withKafka(async (kafka) => {
    await kafka.send('orders', { key: '1', value: { id: 1, status: 'failed', tags: { a: 1 } } });
    for (const value of [{ id: 1, status: () => false }, { tags: new Set(['b']) }, { id: 1, tags: new Hidden() }]) {
        await assert.rejects(kafka.expectRecord('orders', { value, withinMs: 0 }), /the JSON form of/);
    }

    await assert.rejects(kafka.expectRecord('orders', { key: '1', value: null, withinMs: 0 }), /Omit value to match any/);
}));

test('a member that JSON shortens matches its JSON form if that is allowed', () => withKafka({ topics: { orders: 1 }, allow: 'other-form' }, async (kafka) => {
    for (const value of [{ id: 1, tags: new Set() }, { id: 2, describe() {} }, { cause: new Error('late') }]) {
        await kafka.expectNoRecord('orders', { value, withinMs: 0 });
        const { offset } = await kafka.send('orders', { value });
        assert.equal((await kafka.expectRecord('orders', { value })).offset, offset);
    }
}));

test('an absence fails for a predicate that returns nothing', () => withKafka(async (kafka) => {
    await kafka.send('orders', { value: { id: 1 } });
    await kafka.expectNoRecord('orders', { value: (order) => order.error, withinMs: 0 });
    await assert.rejects(kafka.expectNoRecord('orders', { value: (order) => { order.id === 1; }, withinMs: 0 }), /returns nothing/);
}));

test('an absence warns of a predicate on binary data', (t) => withKafka(async (kafka) => {
    const warn = t.mock.method(console, 'warn', () => {});
    await kafka.send('orders', { key: '1', value: Buffer.from([0x1f, 0x8b]) });
    await kafka.expectNoRecord('orders', { key: /2/, where: (record) => record.valueBytes?.length === 0, withinMs: 0 });
    await kafka.expectNoRecord('orders', { value: (order) => order.status === 'failed', withinMs: 0 });
    await kafka.checkWarnings();
    assert.equal(warn.mock.calls.length, 1);
    assert.match(warn.mock.calls[0].arguments[0], /has read the value as text/);
}));

test('a missed fault fails the test', async () => {
    await withKafka({ allow: ['missed-fault'] }, (kafka) => kafka.addFault(missed));
    await assert.rejects(withKafka((kafka) => kafka.addFault(missed)), /never hit/);
    await withKafka((kafka) => kafka.addFault({ ...missed, optional: true }));
});

test('a warning fails only with warningsAsErrors', async (t) => {
    const warn = t.mock.method(console, 'warn', () => {});
    /** @param {import('compat-kafka').TestKafka} kafka */
    const compareText = async (kafka) => {
        await kafka.send('orders', { value: { id: 1 } });
        await kafka.expectNoRecord('orders', { value: '{}', withinMs: 0 });
    };
    await withKafka({}, compareText);
    assert.match(warn.mock.calls[0].arguments[0], /compared as text/);
    await assert.rejects(withKafka({ warningsAsErrors: true }, compareText), /compared as text/);
});

test('reset empties topics and reports', () => withKafka({ warningsAsErrors: true }, async (kafka) => {
    await kafka.send('orders', { value: 'old' });
    await kafka.send('countries', { value: 'NL' });
    await kafka.addFault(missed);
    await assert.rejects(kafka.reset({ keep: ['countries'] }), /never hit/);
    assert.deepEqual(await kafka.read('orders'), []);
    await kafka.expectCount('countries', 1);
    await kafka.emptyTopic('countries');
    assert.deepEqual(await kafka.read('countries'), []);
    await kafka.deleteTopic('countries');
    await kafka.expectCount('countries', 0);
    await assert.rejects(kafka.checkWarnings(), /countries/);
}));

test('a large count reads only the counted records at first use', () => withKafka(async (kafka) => {
    await kafka.send('large', { value: 'before' });
    const from = await kafka.endOffsets('large');
    const offsets = [];
    while (offsets.length < 35) {
        offsets.push((await kafka.send('large', { value: 'x'.repeat(1_000_000) })).offset);
    }

    const used = await kafka.expectCount('large', 35, { from });
    const unused = await kafka.expectCount('large', 35, { from });
    await kafka.send('large', { value: 'after' });
    assert.deepEqual(used.map((record) => record.offset), offsets);
    assert.equal((await kafka.expectRecord('large', { where: (record) => record.offset === 5 })).offset, 5);
    await kafka.emptyTopic('large');
    assert.equal(unused.length, 35);
    assert.throws(() => unused[0], /are gone/);
}));

test('a large count outlives a restore and its cluster', async () => {
    const last = await withKafka(async (kafka) => {
        const fill = async () => {
            for (let i = 0; i < 35; i++) {
                await kafka.send('large', { value: 'x'.repeat(1_000_000) });
            }

            return kafka.expectCount('large', 35);
        };
        const empty = await kafka.snapshot();
        const first = await fill();
        await kafka.restore(empty);
        assert.equal(first[34].offset, 34);
        return fill();
    });
    assert.equal(last[34].offset, 34);
});

const twoListeners = {
    listeners: 'PLAINTEXT://localhost:0,DOCKER://localhost:0',
    'advertised.listeners': 'PLAINTEXT://localhost:0,DOCKER://127.0.0.1:0',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,DOCKER:PLAINTEXT',
};

test('a listener has its addresses', () => withKafka({ settings: twoListeners }, async (kafka) => {
    assert.equal(kafka.listeners.PLAINTEXT.advertised, kafka.bootstrapServers);
    assert.deepEqual(kafka.addresses, [kafka.bootstrapServers]);
    assert.match(kafka.listeners.DOCKER.advertised, /^127.0.0.1:/);
    assert.match(kafka.schemaRegistryUrl, /^http:/);
    const { bootstrapServers, schemaRegistryUrl } = await kafka.forContainers();
    assert.notEqual(bootstrapServers, kafka.bootstrapServers);
    assert.match(schemaRegistryUrl, /^http:..127.0.0.1:/);
}));

test('attaching needs compat run and no options', async () => {
    await assert.rejects(startKafka({ attach: true }), /compat run -- COMMAND/);
    await assert.rejects(startKafka({ attach: true, brokers: 3 }), /takes only allow and warningsAsErrors/);
});

test('the guide sends and goes back', () => withKafka(async (kafka) => {
    const schema = { type: 'record', name: 'Order', fields: [{ name: 'id', type: 'int' }] };
    const order = { id: 1 };
    await kafka.send('orders', { key: '42', value: order });
    const before = await kafka.snapshot();
    await kafka.registerSchema('orders-value', schema);
    await kafka.send('orders', { value: order, valueSubject: 'orders-value' });
    assert.deepEqual((await kafka.read('orders')).map((record) => record.valueBytes), [Buffer.from('{"id":1}'), Buffer.from([0, 0, 0, 0, 1, 2])]);
    await kafka.restore(before);
    assert.deepEqual((await kafka.read('orders')).map((record) => record.keyBytes), [Buffer.from('42')]);
}));

test('the guide advances the clock', () => withKafka(async (kafka) => {
    await kafka.createTopic('prices', { settings: { 'retention.ms': 60_000 } });
    await kafka.send('prices', { value: 'old' });
    await kafka.advanceClock(3_600_000);
    await kafka.expectCount('prices', 0);
}));

test('the guide kills a leader', () => withKafka({ topics: { orders: 1 } }, async (kafka) => {
    await kafka.kill(await kafka.leader('orders'));
    assert.deepEqual((await kafka.brokers()).map((broker) => broker.running), [false]);
}));
