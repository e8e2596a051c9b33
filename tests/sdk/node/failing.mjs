// A test that fails on purpose, after the shell command in BEFORE_FAILURE.
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { withKafka } from 'compat-kafka';

test('failing', () => withKafka((kafka) => {
    execFileSync('sh', ['-c', String(process.env.BEFORE_FAILURE), kafka.bootstrapServers]);
    throw new Error('on purpose');
}));
