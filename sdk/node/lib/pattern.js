'use strict';
/** @import * as Api from '../index.js' */
const { inspect, types } = require('node:util');
const { checkRecord, encodeRecord, hasJsonForm, kindOf } = require('./records.js');

/** Divides a match into data that the server compares, and conditions that run in the test. */
class Pattern {
    /** @type {{ text: string, test: (record: Api.KafkaRecord) => unknown }[]} */
    #conditions = [];
    #hasDate = false;
    #isWanted;

    /**
     * @param {string} topic
     * @param {Api.Match} match
     * @param {{ isWanted: boolean }} use In an unwanted record, null and undefined match anything, so that a mistake cannot hide it.
     */
    constructor(topic, match, { isWanted }) {
        checkRecord(match);
        this.#isWanted = isWanted;
        const key = this.#split('key', match.key);
        const value = this.#split('value', match.value);
        if ('where' in match) {
            if (typeof match.where !== 'function') {
                throw new TypeError('where must be a function of the record');
            }

            this.#conditions.push({ text: String(match.where), test: match.where });
        }

        const wantsTombstone = isWanted && match.value === null;
        this.body = {
            ...encodeRecord(topic, { ...match, key, value, headers: match.headers }),
            tombstone: match.tombstone ?? (wantsTombstone || undefined),
            instants: this.#hasDate || undefined,
            where: this.#conditions.map((condition) => condition.text).join(' and ') || undefined,
        };
    }

    /**
     * Returns the index of the first record that meets all conditions.
     * @param {Api.KafkaRecord[]} records
     */
    async findIndex(records) {
        for (const [index, record] of records.entries()) {
            if (await this.#accepts(record)) {
                return index;
            }
        }

        return undefined;
    }

    /** @param {Api.KafkaRecord} record */
    async #accepts(record) {
        for (const { test } of this.#conditions) {
            if (!await test(record)) {
                return false;
            }
        }

        return true;
    }

    /**
     * Keeps a condition, and returns data.
     * @param {'key' | 'value'} part
     * @param {any} pattern
     */
    #split(part, pattern) {
        const test = testOf(pattern, part === 'value' ? jsonOrText : String);
        if (test) {
            this.#addForText(part, `${part}: ${pattern}`, test);
            return undefined;
        }

        if (pattern !== undefined && !types.isUint8Array(pattern)) {
            this.#checkData(part, [], pattern);
        }

        return pattern;
    }

    /**
     * Applies or refuses what JSON.stringify would lose.
     * @param {'key' | 'value'} part
     * @param {string[]} path
     * @param {any} given
     */
    #checkData(part, path, given) {
        const name = [part, ...path].join('.');
        if (given === undefined) {
            if (this.#isWanted) {
                this.#addForText(part, `${name} is undefined`, (text) => memberAt(jsonOrText(text), path) === null);
            }

            return;
        }

        const data = typeof given?.toJSON === 'function' ? given.toJSON() : given;
        if (!hasJsonForm(given) || !hasJsonForm(data)) {
            throw new TypeError(`${name} cannot be compared as JSON: ${inspect(given)}. Use plain data, or a function as the whole ${part}.`);
        }

        this.#hasDate ||= types.isDate(given);
        if (typeof data !== 'object' || data === null) {
            return;
        }

        const isInstance = kindOf(data) === 'Object' && !isPlain(data);
        const members = Object.entries(data).filter(([, member]) => !isInstance || typeof member !== 'function');
        if (isInstance && members.length === 0) {
            throw new TypeError(`${name} has no public data, so it would match every object: ${inspect(given)}. Use a plain object.`);
        }

        for (const [key, member] of members) {
            this.#checkData(part, [...path, key], member);
        }
    }

    /**
     * @param {'key' | 'value'} part
     * @param {string} text
     * @param {(text: string) => unknown} test
     */
    #addForText(part, text, test) {
        this.#conditions.push({ text, test: (record) => record[part] !== null && test(record[part]) });
    }
}

/**
 * @param {any} pattern
 * @param {(text: string) => unknown} parse
 * @returns {((text: string) => unknown) | undefined}
 */
function testOf(pattern, parse) {
    if (types.isRegExp(pattern)) {
        // Unlike test, search keeps no position between records.
        return (text) => text.search(pattern) >= 0;
    }

    if (typeof pattern?.asymmetricMatch === 'function') {
        return (text) => pattern.asymmetricMatch(parse(text));
    }

    return typeof pattern === 'function' ? (text) => pattern(parse(text)) : undefined;
}

/**
 * Jest has its own Object, so this cannot compare prototypes.
 * @param {object} data
 */
function isPlain(data) {
    const prototype = Object.getPrototypeOf(data);
    return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/**
 * @param {any} data
 * @param {string[]} path
 */
function memberAt(data, path) {
    return path.reduce((parent, key) => parent?.[key], data) ?? null;
}

/** @param {string} text */
function jsonOrText(text) {
    try {
        return JSON.parse(text);
    } catch {
        return text;
    }
}

/**
 * An undefined key or value may be an optional argument of a test's helper, or a misspelt property. So it only causes a warning.
 * @param {Api.Match} match
 * @param {Api.KafkaRecord} record
 */
function describeWildcards(match, record) {
    return /** @type {const} */ (['key', 'value'])
        .filter((part) => part in match && (match[part] ?? null) === null && record[part] !== null)
        .map((part) => `${part}: ${match[part]} matched ${inspect(record[part], { maxStringLength: 100 })}. Omit it, or use noKey or tombstone.`);
}

module.exports = { Pattern, describeWildcards };
