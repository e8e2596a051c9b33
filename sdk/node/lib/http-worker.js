'use strict';
// The worker thread of transport.js.
const http = require('node:http');
const { text } = require('node:stream/consumers');
const { URL } = require('node:url');
const { parentPort } = require('node:worker_threads');
const { countDown, stepMs } = require('./count-down.js');

let isPulsing = false;

/**
 * @param {import('./transport.js').Request} request
 * @param {() => void} [onStep]
 * @returns {Promise<import('./transport.js').Response>}
 */
async function exchange({ url, content, timeout, ...options }, onStep) {
    let stopCountDown = () => {};
    try {
        const response = await new Promise((resolve, reject) => {
            // The global agent may use a proxy.
            const request = http.request(url, { ...options, agent: new http.Agent() }, resolve);
            stopCountDown = countDown(timeout, () => request.destroy(new Error('timed out')), onStep);
            request.on('error', reject);
            request.end(content);
        });
        return { status: response.statusCode, content: await text(response) };
    } catch (error) {
        return { error };
    } finally {
        stopCountDown();
    }
}

/**
 * Shows that the test runs. The server's waits stop while pulses are missing, as at a breakpoint.
 * @param {import('./transport.js').Request} waiting
 */
async function pulse({ url, headers }) {
    if (isPulsing) {
        return;
    }

    isPulsing = true;
    await exchange({ url: new URL('/pulse', url).href, method: 'POST', headers, timeout: 10 * stepMs });
    isPulsing = false;
}

parentPort?.on('message', async ({ request, port, done }) => {
    // A breakpoint does not stop this thread, so the test's thread echoes each step, unless it is blocked by this request.
    port.on('message', () => pulse(request));
    port.postMessage(await exchange(request, () => (done ? pulse(request) : port.postMessage('step'))));
    if (done) {
        Atomics.store(done, 0, 1);
        Atomics.notify(done, 0);
    }
});
