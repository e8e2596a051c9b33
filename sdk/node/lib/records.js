'use strict';
/** @import * as Api from '../index.js' */
const { Buffer } = require('node:buffer');
const { inspect, types } = require('node:util');

/** @param {unknown} record */
function checkRecord(record) {
    if (kindOf(record) !== 'Object' || !hasJsonForm(record)) {
        throw new TypeError("A record must be an object, such as { key: '1', value: 'paid' }");
    }
}

/**
 * @param {string} topic
 * @param {Api.Content} record
 */
function encodeRecord(topic, record) {
    checkRecord(record);
    const { key, value, headers = [] } = record;
    if (typeof headers !== 'object' || !(Symbol.iterator in headers || kindOf(headers) === 'Object')) {
        throw new TypeError("headers must be an object or a list of pairs, such as { trace: '1' }");
    }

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
    if (types.isUint8Array(data)) {
        return { base64: Buffer.from(data).toString('base64') };
    }

    if (data !== undefined && !hasJsonForm(data)) {
        throw new TypeError(`${inspect(data)} is not text, a Uint8Array or JSON data. An expectation takes other conditions in where.`);
    }

    return data;
}

/** @param {string | null} base64 */
function decode(base64) {
    return base64 === null ? null : Buffer.from(base64, 'base64');
}

/**
 * Returns a name such as 'Object' or 'Map'. Unlike instanceof, this also works in Jest.
 * @param {unknown} data
 */
function kindOf(data) {
    return Object.prototype.toString.call(data).slice('[object '.length, -1);
}

/**
 * Tells whether JSON.stringify keeps the meaning of a value. It does not look at the members.
 * @param {any} data
 */
function hasJsonForm(data) {
    if (typeof data?.asymmetricMatch === 'function') {
        return false;
    }

    const kind = kindOf(data);
    if (kind === 'Number' || kind === 'Date') {
        return Number.isFinite(Number(data));
    }

    if (typeof data?.toJSON === 'function' || ['Null', 'Boolean', 'String', 'Array', 'Object'].includes(kind)) {
        return true;
    }

    // Map, Set, RegExp and Promise have no enumerable members.
    return typeof data === 'object' && Object.keys(data).length > 0;
}

/**
 * Returns an array that reads its records at first use.
 * @param {number} length
 * @param {() => Api.KafkaRecord[]} read
 * @returns {Api.KafkaRecord[]}
 */
function lazyRecords(length, read) {
    const records = new Array(length);
    let isRead = false;
    const filled = () => {
        if (!isRead) {
            Object.assign(records, read());
            isRead = true;
        }

        return records;
    };

    return new Proxy(records, {
        // `await` looks for `then`.
        get: (_, name) => Reflect.get(name === 'length' || name === 'then' ? records : filled(), name),
        has: (_, name) => name in filled(),
        ownKeys: () => Reflect.ownKeys(filled()),
        getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(filled(), name),
    });
}

module.exports = { checkRecord, decodeRecord, encodeRecord, hasJsonForm, kindOf, lazyRecords };
