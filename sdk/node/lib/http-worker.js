'use strict';
// The worker thread of transport.js.
const http = require('node:http');
const { text } = require('node:stream/consumers');
const { parentPort } = require('node:worker_threads');

/**
 * @param {import('./transport.js').Request} request
 * @returns {Promise<import('./transport.js').Response>}
 */
async function exchange({ url, content, ...options }) {
    try {
        const response = await new Promise((resolve, reject) => {
            // The global agent may use a proxy.
            const request = http.request(url, { ...options, agent: new http.Agent() }, resolve);
            request.on('timeout', () => request.destroy(new Error('timed out')));
            request.on('error', reject);
            request.end(content);
        });
        return { status: response.statusCode, content: await text(response) };
    } catch (error) {
        return { error };
    }
}

parentPort?.on('message', async ({ request, port, done }) => {
    port.postMessage(await exchange(request));
    if (done) {
        Atomics.store(done, 0, 1);
        Atomics.notify(done, 0);
    }
});
