// Tests as a user of 0.6.0 wrote them. Do not adapt them to a later release.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { withKafka } from 'compat-kafka';

test('a count outlives a restore', () => withKafka({ topics: { prices: 1 }, strict: true }, async (kafka) => {
    const empty = await kafka.snapshot();
    await kafka.addFault({ api: 'Produce', delayMs: 50, times: 1 });
    await promisify(execFile)('sh', ['application.sh', kafka.bootstrapServers, 'keys']);
    const records = await kafka.expectCount('prices', 10);
    await kafka.restore(empty);
    await kafka.expectCount('prices', 0);
    assert.equal(records[9].key, '9');
}));
