// Uses a cluster while the library in the first argument blocks HTTP requests.
const assert = require('node:assert/strict');
const { once } = require('node:events');
const http = require('node:http');

if (process.argv[2] === 'nock') {
    require('nock').disableNetConnect();
} else {
    require('msw/node').setupServer().listen({ onUnhandledRequest: 'error' });
}

require('compat-kafka').withKafka(async (kafka) => {
    await assert.rejects(once(http.get(kafka.schemaRegistryUrl), 'response'), /Disallowed net connect|MSW/);
    await kafka.send('orders', { value: 'paid' });
    console.log((await kafka.expectRecord('orders')).value);
});
