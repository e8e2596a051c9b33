'use strict';
/** @import * as Api from '../index.js' */
const { AssertionError } = require('node:assert');
const { inspect, types } = require('node:util');
const { checkRecord, encodeRecord, hasJsonForm, kindOf } = require('./records.js');

// JSON.stringify writes these as {} or null if they have no JSON form.
const LOSSY_KINDS = ['Map', 'Set', 'Error', 'Number', 'Date'];
// These may be meant as conditions. Only beside data are they taken for members of the application's own object.
const CODE_KINDS = ['Function', 'AsyncFunction', 'Symbol', 'Promise', 'WeakMap', 'WeakSet'];

/** Divides a match into data that the server compares, and conditions that run in the test. */
class Pattern {
    /** @type {{ text: string, test: (record: Api.KafkaRecord) => unknown }[]} */
    #conditions = [];
    /** @type {{ part: 'key' | 'value', path: string[] }[]} */
    #undefinedMembers = [];
    /** @type {{ part: 'key' | 'value', path: string[], given: unknown, needsData: boolean }[]} */
    #lossyMembers = [];
    /** @type {Set<'key' | 'value'>} */
    #comparedParts = new Set();
    /** @type {('key' | 'value')[]} */
    #textParts = [];
    #hasDate = false;
    #match;

    /**
     * @param {string} topic
     * @param {Api.Match} match
     * @param {{ isWanted: boolean }} use In an unwanted record, null and undefined match anything, so that a mistake cannot hide it.
     */
    constructor(topic, match, { isWanted }) {
        checkRecord(match);
        this.#match = match;
        const key = this.#split('key', match.key);
        const value = this.#split('value', match.value);
        if ('where' in match) {
            if (typeof match.where !== 'function') {
                throw new TypeError('where must be a function of the record');
            }

            this.#conditions.push({ text: String(match.where), test: match.where });
        }

        this.#requireLossyMembers(isWanted);
        if (isWanted) {
            this.#requireUndefinedMembers();
        }

        const wantsTombstone = isWanted && match.value === null && (match.key ?? null) !== null;
        this.body = {
            ...encodeRecord(topic, { ...match, key, value, headers: match.headers }),
            tombstone: match.tombstone ?? (wantsTombstone || undefined),
            instants: this.#hasDate || undefined,
            where: this.#conditions.map((condition) => condition.text).join(' and ') || undefined,
            whereReads: this.#textParts.length > 0 ? this.#textParts : undefined,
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

    /**
     * Returns a warning for each null or undefined that matched data. It may be an optional argument, or a misspelt property.
     * @param {Api.KafkaRecord} record
     */
    describeWildcards(record) {
        const match = this.#match;
        const warnings = /** @type {const} */ (['key', 'value'])
            .filter((part) => part in match && (match[part] ?? null) === null && record[part] !== null)
            .map((part) => `${part}: ${match[part]} matched ${show(record[part])}. Omit it, or use noKey or tombstone.`);
        for (const { part, path } of this.#undefinedMembers) {
            const actual = memberAt(record[part] ?? '', path);
            if (actual !== null) {
                warnings.push(`${part}.${path.join('.')}: undefined matched ${show(actual)}. Omit it, or use a predicate.`);
            }
        }

        for (const { part, path, given } of this.#lossyMembers) {
            warnings.push(`${part}.${path.join('.')}: ${show(given)} matched its JSON form ${JSON.stringify(given)}. Use plain data.`);
        }

        return warnings;
    }

    /** Returns a warning for each reason why an absence may have missed its record. */
    describeDoubtsOfAbsence() {
        const { key, value, where } = this.#match;
        return [
            ...[key, value, where].filter(returnsNothing).map((test) => `The predicate ${test} returns nothing, so it matches no record.`),
            ...this.#lossyMembers.map(({ part, path, given }) =>
                `${part}.${path.join('.')}: ${show(given)} was compared as its JSON form ${JSON.stringify(given)}. Use plain data.`),
        ];
    }

    /**
     * Adds the meaning of null to a failure.
     * @param {unknown} error
     */
    explain(error) {
        if (!(error instanceof AssertionError) || !this.body.tombstone || this.#match.tombstone) {
            return error;
        }

        const message = `${error.message.trimEnd()}\nBeside a key, value: null expects a tombstone. Omit value to match any value.`;
        return new AssertionError({ message, operator: 'fail' });
    }

    /**
     * A test may expect the very object that the application has serialized. So a nested Map or NaN must equal its JSON form.
     * @param {boolean} isWanted
     */
    #requireLossyMembers(isWanted) {
        for (const { part, path, given, needsData } of this.#lossyMembers) {
            const name = [part, ...path].join('.');
            if (path.length === 0 || (needsData && !this.#comparedParts.has(part))) {
                throw notComparable(part, name, given);
            }

            if (isWanted) {
                const json = JSON.stringify(given) ?? 'null';
                this.#addForText(part, `${name} is ${json}, the JSON form of ${show(given)}`, (text) => JSON.stringify(memberAt(text, path)) === json);
            }
        }
    }

    /** Undefined members alone would match every object. Beside data, as in `{ ...order, time: undefined }`, they ignore a member. */
    #requireUndefinedMembers() {
        for (const { part, path } of this.#undefinedMembers) {
            if (!this.#comparedParts.has(part)) {
                this.#addForText(part, `${part}.${path.join('.')} is undefined`, (text) => memberAt(text, path) === null);
            }
        }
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
            this.#textParts.push(part);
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
            this.#undefinedMembers.push({ part, path });
            return;
        }

        const isCode = CODE_KINDS.includes(kindOf(given));
        if (isCode || (!hasJsonForm(given) && LOSSY_KINDS.includes(kindOf(given)))) {
            this.#lossyMembers.push({ part, path, given, needsData: isCode });
            return;
        }

        const data = typeof given?.toJSON === 'function' ? given.toJSON() : given;
        if (!hasJsonForm(given) || !hasJsonForm(data)) {
            throw notComparable(part, name, given);
        }

        this.#hasDate ||= types.isDate(given);
        if (typeof data !== 'object' || data === null) {
            this.#comparedParts.add(part);
            return;
        }

        const isInstance = kindOf(data) === 'Object' && !isPlain(data);
        const members = Object.entries(data).filter(([, member]) => !isInstance || typeof member !== 'function');
        if (isInstance && members.length === 0) {
            this.#lossyMembers.push({ part, path, given, needsData: true });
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
 * @param {string} part
 * @param {string} name
 * @param {unknown} given
 */
function notComparable(part, name, given) {
    return new TypeError(`${name} cannot be compared as JSON: ${inspect(given)}. Use plain data, or a function as the whole ${part}.`);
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
 * Recognizes a block without `return`. The result alone proves nothing, because `(order) => order.error` may be undefined too.
 * @param {unknown} test
 */
function returnsNothing(test) {
    const source = typeof test === 'function' ? String(test) : '';
    return source.endsWith('}') && !/\breturn\b|\[native code]/.test(source);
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
 * @param {string} text
 * @param {string[]} path
 */
function memberAt(text, path) {
    return path.reduce((parent, key) => parent?.[key], jsonOrText(text)) ?? null;
}

/** @param {string} text */
function jsonOrText(text) {
    try {
        return JSON.parse(text);
    } catch {
        return text;
    }
}

/** @param {unknown} data */
function show(data) {
    return inspect(data, { maxStringLength: 100, breakLength: Infinity });
}

module.exports = { Pattern };
