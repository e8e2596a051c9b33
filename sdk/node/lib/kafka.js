'use strict';
/** @import * as Api from '../index.js' */
const { AssertionError } = require('node:assert');
const { resolve } = require('node:path');
const { CompatError } = require('./binary.js');
const { Client } = require('./client.js');
const { LargeCounts } = require('./large-counts.js');
const { Pattern } = require('./pattern.js');
const { decodeRecord, encodeRecord, lazyRecords } = require('./records.js');
const { Server } = require('./server.js');

/** @type {typeof Api.startKafka} */
async function startKafka({ attach, allow = [], ...others } = {}) {
    const options = { ...others, allow: [allow].flat() };
    return attach ? attachCluster(options) : createCluster(options);
}

/** @param {Api.KafkaOptions} options */
async function attachCluster({ allow, warningsAsErrors, ...others }) {
    if (Object.values(others).some((option) => option !== undefined)) {
        throw new TypeError('An attached cluster takes only allow and warningsAsErrors. Give other options to compat run.');
    }

    const { COMPAT_CONTROL_URL: url, COMPAT_CONTROL_TOKEN: token, COMPAT_CLUSTER: id } = process.env;
    if (!url || !token || !id) {
        throw new CompatError('There is no cluster to attach to. Start the tests with: compat run -- COMMAND');
    }

    const client = new Client(url, token, `${allow}`);
    const end = () => client.request('POST', `/clusters/${id}/warnings`, {}).finally(() => client.close());
    try {
        return connect(client, await client.request('GET', `/clusters/${id}`), end, { warningsAsErrors });
    } catch (error) {
        client.close();
        throw error;
    }
}

/** @param {Api.KafkaOptions} options */
async function createCluster({ topics = {}, seed = [], ...options }) {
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
        const client = await server.client;
        const cluster = await client.request('POST', '/clusters', body);
        const end = () => client.request('DELETE', `/clusters/${cluster.id}`).finally(() => server.release());
        return connect(client, cluster, end, options);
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
 * @param {InstanceType<typeof Client>} client
 * @param {any} cluster
 * @param {() => Promise<{ warnings?: string[] }>} end
 * @param {Api.KafkaOptions} options
 * @returns {Api.TestKafka}
 */
function connect(client, cluster, end, { warningsAsErrors }) {
    const path = `/clusters/${cluster.id}`;
    /** @type {(operation: string, body?: object) => Promise<any>} */
    const call = (operation, body = {}) => client.request('POST', `${path}/${operation}`, body);
    /** @type {(operation: string, body?: object) => Promise<void>} */
    const run = async (operation, body) => {
        await call(operation, body);
    };
    /**
     * The server fails the test, unless it allows the finding.
     * @param {string[]} problems
     */
    const reportPattern = async (problems) => {
        if (problems.length > 0) {
            await call('finding', { name: 'other-form', message: problems.join('\n') });
        }
    };
    /** @param {{ warnings?: string[] }} reply */
    const warn = ({ warnings = [] }) => {
        if (warnings.length > 0 && warningsAsErrors) {
            throw new AssertionError({ message: warnings.join('\n'), operator: 'fail' });
        }

        // Test runners show the console's output with the current test.
        warnings.forEach((warning) => console.warn(`Kafka warning: ${warning}`));
    };
    const largeCounts = new LargeCounts();
    /** @type {(operation: string, body: object) => Promise<any>} */
    const removeRecords = async (operation, body) => {
        await largeCounts.load();
        return call(operation, body);
    };
    let isClosed = false;
    /** @type {Promise<void> | undefined} */
    let closing;
    const close = async () => {
        closing ??= largeCounts.load().finally(async () => {
            isClosed = true;
            warn(await end());
        });
        await closing;
    };

    /** @type {(operation: string, pattern: InstanceType<typeof Pattern>, wait: Api.Wait) => Promise<any>} */
    const search = async (operation, pattern, { withinMs }) => {
        let reply = await call(operation, pattern.body);
        while ('scan' in reply) {
            const match = await pattern.findIndex(reply.candidates.map(decodeRecord));
            reply = await client.request('POST', `${path}/continue-scan`, { scan: reply.scan, match }, withinMs);
        }

        return reply;
    };

    return {
        bootstrapServers: cluster.bootstrapServers,
        addresses: cluster.bootstrapServers.split(','),
        schemaRegistryUrl: cluster.schemaRegistryUrl,
        consoleUrl: cluster.consoleUrl,
        listeners: Object.fromEntries((cluster.listeners ?? []).map((/** @type {Api.Listener} */ listener) => [listener.name, listener])),
        close,
        [Symbol.asyncDispose]: close,
        reset: async (options) => warn(await call('reset', options)),
        checkWarnings: async () => warn(await call('warnings')),

        createTopic: (topic, options) => run('create-topic', { topic, ...options }),
        deleteTopic: (topic) => run('delete-topic', { topic }),
        emptyTopic: (topic) => run('empty-topic', { topic }),
        async compact(topic) {
            await removeRecords('compact', { topic });
        },
        send: async (topic, record) => call('send', encodeRecord(topic, record)),
        read: async (topic, range) => (await call('read', { topic, ...range })).records.map(decodeRecord),
        endOffsets: async (topic) => (await call('end-offsets', { topic })).offsets,
        registerSchema: async (subject, schema, options) => (await call('register-schema', { subject, schema, ...options })).id,

        async expectRecord(topic, match = {}) {
            const pattern = new Pattern(topic, match, { isWanted: true });
            const record = decodeRecord(await search('expect-record', pattern, match).catch((error) => {
                throw pattern.explain(error);
            }));
            await reportPattern(pattern.describeWildcards(record));
            return record;
        },
        async expectNoRecord(topic, match) {
            const pattern = new Pattern(topic, match, { isWanted: false });
            await search('expect-no-record', pattern, match);
            await reportPattern(pattern.describeDoubtsOfAbsence());
        },
        async expectCount(topic, count, options) {
            const { records, until, bytes = 0 } = await call('expect-count', { topic, count, lazy: true, ...options });
            if (records) {
                return records.map(decodeRecord);
            }

            const result = lazyRecords(count, () => {
                const range = { topic, partition: options?.partition, from: options?.from, until };
                const counted = isClosed ? [] : client.postSync(`${path}/read`, range).records;
                if (counted.length !== count) {
                    throw new CompatError(`The counted records of ${topic} are gone. Use a large result right after the count.`);
                }

                return counted.map(decodeRecord);
            });
            largeCounts.add(result, bytes);
            return result;
        },
        expectCommit: (group, topic, offset, options) => run('expect-commit', { group, topic, offset, ...options }),
        expectCaughtUp: (group, topic, wait) => run('expect-caught-up', { group, topic, ...wait }),
        expectMembers: (group, count, wait) => run('expect-members', { group, count, ...wait }),
        expectBalanced: (group, count, wait) => run('expect-balanced', { group, count, ...wait }),

        brokers: async () => (await client.request('GET', path)).brokers,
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
        forContainers: () => call('for-containers'),

        async addFault(rule) {
            const { fault } = await call('add-fault', rule);
            return {
                expectHits: async (count, wait) => (await call('expect-hits', { fault, count, ...wait })).hits,
                remove: () => run('remove-fault', { fault }),
            };
        },
        clearFaults: () => run('clear-faults'),
        advanceClock: async (ms) => new Date((await removeRecords('advance-clock', { ms })).now),
        snapshot: async () => (await call('snapshot')).snapshot,
        save: (file) => run('save', { path: resolve(file) }),
        async restore(source) {
            await removeRecords('restore', typeof source === 'number' ? { snapshot: source } : { path: resolve(source) });
        },

        committed: async (group, topic, partition) => (await call('committed', { group, topic, partition })).offset,
        traffic: async () => (await call('traffic')).requests,
        report: () => call('report').then((report) => report.text, (error) => `No report: ${error.message}`),
    };
}

module.exports = { CompatError, startKafka, withKafka };
