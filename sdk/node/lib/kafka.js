'use strict';
/** @import * as Api from '../index.js' */
const { Buffer } = require('node:buffer');
const { resolve } = require('node:path');
const { isUint8Array } = require('node:util').types;
const { CompatError } = require('./binary.js');
const { Server } = require('./server.js');

/** @type {typeof Api.startKafka} */
async function startKafka({ topics = {}, seed = [], ...options } = {}) {
    if (typeof topics !== 'object' || Array.isArray(topics)) {
        throw new TypeError('topics must map names to partition counts, such as { orders: 3 }');
    }

    const body = {
        topics: Object.entries(topics).map(([topic, partitions]) => ({ topic, partitions })),
        from: [seed].flat().map((file) => resolve(file)),
        ...options,
    };
    const server = Server.acquire();
    try {
        return connect(server, await server.request('POST', '/clusters', body));
    } catch (error) {
        server.release();
        throw error;
    }
}

/**
 * @template T
 * @param {[Api.TestBody<T>] | [Api.KafkaOptions, Api.TestBody<T>]} parameters
 */
async function withKafka(...parameters) {
    const [options, body] = parameters.length === 1 ? [{}, parameters[0]] : parameters;
    const kafka = await startKafka(options);
    let result;
    try {
        result = await body(kafka);
    } catch (error) {
        console.error(await kafka.report());
        await kafka.close().catch(console.error);
        throw error;
    }

    await kafka.close();
    return result;
}

/**
 * @param {InstanceType<typeof Server>} server
 * @param {any} cluster
 * @returns {Api.TestKafka}
 */
function connect(server, cluster) {
    const path = `/clusters/${cluster.id}`;
    /** @type {(operation: string, body?: object) => Promise<any>} */
    const call = (operation, body = {}) => server.request('POST', `${path}/${operation}`, body);
    /** @type {(operation: string, body?: object) => Promise<void>} */
    const run = async (operation, body) => {
        await call(operation, body);
    };
    /** @type {Promise<unknown> | undefined} */
    let closing;
    const close = async () => {
        closing ??= server.request('DELETE', path).finally(() => server.release());
        await closing;
    };

    return {
        bootstrapServers: cluster.bootstrapServers,
        addresses: cluster.bootstrapServers.split(','),
        schemaRegistryUrl: cluster.schemaRegistryUrl,
        consoleUrl: cluster.consoleUrl,
        close,
        [Symbol.asyncDispose]: close,

        createTopic: (topic, options) => run('create-topic', { topic, ...options }),
        compact: (topic) => run('compact', { topic }),
        send: async (topic, record) => call('send', encodeRecord(topic, record)),
        read: async (topic) => (await call('read', { topic })).records.map(decodeRecord),
        registerSchema: async (subject, schema, options) => (await call('register-schema', { subject, schema, ...options })).id,

        expectRecord: async (topic, match = {}) => decodeRecord(await call('expect-record', encodeRecord(topic, match))),
        expectNoRecord: async (topic, match) => run('expect-no-record', encodeRecord(topic, match)),
        expectCount: async (topic, count, wait) => (await call('expect-count', { topic, count, ...wait })).records.map(decodeRecord),
        expectCommit: (group, topic, offset, options) => run('expect-commit', { group, topic, offset, ...options }),
        expectCaughtUp: (group, topic, wait) => run('expect-caught-up', { group, topic, ...wait }),
        expectMembers: (group, count, wait) => run('expect-members', { group, count, ...wait }),
        expectBalanced: (group, count, wait) => run('expect-balanced', { group, count, ...wait }),

        brokers: async () => (await server.request('GET', path)).brokers,
        async start(...brokers) {
            await Promise.all(brokers.map((broker) => run('start', { broker })));
        },
        stop: (broker) => run('stop', { broker }),
        restart: (broker) => run('restart', { broker }),
        kill: (broker) => run('kill', { broker }),
        pause: (broker) => run('pause', { broker }),
        resume: (broker) => run('resume', { broker }),
        fillDisk: (broker) => run('fill-disk', { broker }),
        breakDisk: (broker) => run('break-disk', { broker }),
        repairDisk: (broker) => run('repair-disk', { broker }),
        rejoin: (broker) => run('rejoin', { broker }),
        isolate: (broker, options) => run('isolate', { broker, ...options }),
        moveLeader: (topic, partition, broker) => run('move-leader', { topic, partition, broker }),
        leader: async (topic, partition) => (await call('leader', { topic, partition })).broker,
        coordinator: async (group) => (await call('coordinator', { group })).broker,
        controller: async () => (await call('controller')).broker,

        async addFault(rule) {
            const { fault } = await call('add-fault', rule);
            return {
                expectHits: async (count, wait) => (await call('expect-hits', { fault, count, ...wait })).hits,
                remove: () => run('remove-fault', { fault }),
            };
        },
        clearFaults: () => run('clear-faults'),
        advanceClock: async (ms) => new Date((await call('advance-clock', { ms })).now),
        snapshot: async () => (await call('snapshot')).snapshot,
        save: (file) => run('save', { path: resolve(file) }),
        restore: (source) => run('restore', typeof source === 'number' ? { snapshot: source } : { path: resolve(source) }),

        committed: async (group, topic, partition) => (await call('committed', { group, topic, partition })).offset,
        traffic: async () => (await call('traffic')).requests,
        report: () => call('report').then((report) => report.text, (error) => `No report: ${error.message}`),
    };
}

/**
 * @param {string} topic
 * @param {Api.Content} record
 */
function encodeRecord(topic, record) {
    if (typeof record !== 'object' || record === null) {
        throw new TypeError("A record must be an object, such as { key: '1', value: 'paid' }");
    }

    const { key, value, headers = [] } = record;
    const pairs = Symbol.iterator in headers ? [...headers] : Object.entries(headers);
    return { ...record, topic, key: encode(key), value: encode(value), headers: pairs.map(([name, data]) => [name, encode(data)]) };
}

/**
 * @param {any} record
 * @returns {Api.KafkaRecord}
 */
function decodeRecord({ keyBase64, valueBase64, headers, ...record }) {
    return { ...record, keyBytes: decode(keyBase64), valueBytes: decode(valueBase64), headers: headers.map(decodeHeader) };
}

/** @param {any} header */
function decodeHeader({ key, value, valueBase64 }) {
    return { key, value, valueBytes: decode(valueBase64) };
}

/** @param {unknown} data */
function encode(data) {
    return isUint8Array(data) ? { base64: Buffer.from(data).toString('base64') } : data;
}

/** @param {string | null} base64 */
function decode(base64) {
    return base64 === null ? null : Buffer.from(base64, 'base64');
}

module.exports = { CompatError, startKafka, withKafka };
