import assert from 'node:assert/strict';
import test from 'node:test';
import { BINARY, openPage, run, startBroker } from './harness.mjs';

test('rejected records go back as they were, once', async t => {
    const broker = await startBroker(t, { settings: { 'num.partitions': 3 } });
    await broker.tool('topics', '--create', '--topic', 'dlq.mail', '--config', 'errors.deadletterqueue.group.enable=true');
    await broker.tool('configs', '--alter', '--entity-type', 'groups', '--entity-name', 'mail', '--add-config',
        'errors.deadletterqueue.topic.name=dlq.mail,errors.deadletterqueue.keep.record.enable=true,share.auto.offset.reset=earliest');
    for (const partition of [0, 1, 2]) await broker.kcat(['-P', '-t', 'outbox', '-p', `${partition}`, '-k', `key-${partition}`, '-H', `trace=${partition}`], `value-${partition}\n`);
    await broker.tool('console-share-consumer', '--topic', 'outbox', '--group', 'mail', '--reject', '--max-messages', '3');

    const page = await openPage(t, broker);
    await page.getByRole('listitem').filter({ hasText: 'dlq.mail has 3 dead letters.' }).getByRole('link', { name: 'Send back…' }).click();
    await page.getByRole('dialog', { name: 'Send dead letters back' }).getByRole('button', { name: 'Cancel' }).click();
    const card = page.getByRole('region', { name: 'dlq.mail' });
    await card.getByRole('row', { name: /^3 rejected outbox mail/ }).waitFor();
    await card.getByRole('button', { name: 'Send back 3…' }).click();

    const dialog = page.getByRole('dialog');
    await dialog.getByText('Send 3 records from dlq.mail back to outbox 0, outbox 1, outbox 2.').waitFor();
    assert.equal(await dialog.getByRole('row', { name: /outbox \d 0 rejected/ }).count(), 3);
    const read = async () => (await broker.kcat(['-C', '-q', '-e', '-t', 'outbox', '-f', '%p %k %s %h\n'])).trim().split('\n').sort();
    const originals = [0, 1, 2].map(partition => `${partition} key-${partition} value-${partition} trace=${partition}`);
    assert.deepEqual(await read(), originals);
    await dialog.getByRole('button', { name: 'Send back', exact: true }).click();

    await page.getByText('Sent 3 records back.').waitFor();
    await card.getByText('0 dead letters').waitFor();
    assert.equal((await broker.api('POST', 'dead-letters/dlq.mail/redrive')).count, 0);
    assert.match(await run(BINARY, ['redrive', 'dlq.mail', '--bootstrap-server', broker.bootstrap]), /^sent back 0 /);
    assert.deepEqual(await read(), [...originals, ...originals].sort());
});
