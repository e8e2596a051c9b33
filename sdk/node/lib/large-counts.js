'use strict';
/** @import * as Api from '../index.js' */
const { constants } = require('node:buffer');
const { setImmediate } = require('node:timers/promises');
const { setFlagsFromString } = require('node:v8');
const { runInNewContext } = require('node:vm');
const { CompatError } = require('./binary.js');

// A response has each record as text and as Base64, and must fit into one string.
const RESPONSE_BYTES_PER_BYTE = 2.4;
const RESPONSE_BYTES_PER_RECORD = 150;

/** The results of large counts that a test still holds. Their records are only in the topic. */
class LargeCounts {
    /** @type {WeakRef<Api.KafkaRecord[]>[]} */
    #results = [];

    /**
     * @param {Api.KafkaRecord[]} records A result of `lazyRecords`.
     * @param {number} bytes Their stored size.
     */
    add(records, bytes) {
        if (bytes * RESPONSE_BYTES_PER_BYTE + records.length * RESPONSE_BYTES_PER_RECORD < constants.MAX_STRING_LENGTH) {
            this.#results = [...this.#results.filter((result) => result.deref()), new WeakRef(records)];
        }
    }

    /** Reads their records, before an operation removes them from the topic. */
    async load() {
        if (this.#results.length === 0) {
            return;
        }

        // Most tests discard the result, and only a collection reveals that. A WeakRef keeps its target until the current job ends.
        await setImmediate();
        collectGarbage();
        for (const result of this.#results.splice(0)) {
            try {
                result.deref()?.at(0);
            } catch (error) {
                // The use of such a result reports the error.
                if (!(error instanceof CompatError)) {
                    throw error;
                }
            }
        }
    }
}

function collectGarbage() {
    setFlagsFromString('--expose-gc');
    runInNewContext('globalThis.gc?.()');
}

module.exports = { LargeCounts };
