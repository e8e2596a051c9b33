'use strict';
const { MessageChannel, Worker, receiveMessageOnPort } = require('node:worker_threads');
const { stepMs } = require('./count-down.js');

/** @typedef {{ url: string, method: string, headers: Record<string, string>, timeout: number, content?: string }} Request */
/** @typedef {{ status: number, content: string } | { error: unknown }} Response */

/** Sends HTTP requests from a worker thread, because MSW and nock intercept those of the test's thread. */
class Transport {
    // The test's options and NODE_OPTIONS may preload such a library.
    #worker = new Worker(require.resolve('./http-worker.js'), { execArgv: [], env: {} });
    /** @type {unknown} */
    #failure = 'it has ended';

    constructor() {
        this.#worker.on('error', (error) => {
            this.#failure = error;
        });
        this.#worker.unref();
    }

    /**
     * @param {Request} request
     * @returns {Promise<Response>}
     */
    send(request) {
        const port = this.#post(request);
        return new Promise((resolve) => {
            port.on('message', (message) => (message === 'step' ? port.postMessage(message) : resolve(message)));
            port.once('close', () => resolve({ error: this.#failure }));
        }).finally(() => port.close());
    }

    /**
     * @param {Request} request
     * @returns {Response}
     */
    sendSync(request) {
        const done = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
        const port = this.#post(request, done);
        for (let leftMs = request.timeout; leftMs > 0 && this.#isRunning() && Atomics.load(done, 0) === 0; leftMs -= stepMs) {
            Atomics.wait(done, 0, 0, stepMs);
        }

        const response = receiveMessageOnPort(port)?.message;
        port.close();
        return response ?? { error: this.#isRunning() ? 'timed out' : this.#failure };
    }

    close() {
        this.#worker.terminate();
    }

    #isRunning() {
        return this.#worker.threadId !== -1;
    }

    /**
     * Returns the port that gets the response. It closes if the worker ends.
     * @param {Request} request
     * @param {Int32Array} [done]
     */
    #post(request, done) {
        const { port1, port2 } = new MessageChannel();
        if (this.#isRunning()) {
            this.#worker.postMessage({ request, port: port2, done }, [port2]);
        } else {
            port2.close();
        }

        return port1;
    }
}

module.exports = { Transport };
