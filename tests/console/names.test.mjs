import assert from 'node:assert/strict';
import test from 'node:test';
import { openPage, startBroker } from './harness.mjs';

test('unusual group names stay text', async t => {
    const broker = await startBroker(t);
    await broker.api('POST', 'topics', { name: 'orders' });
    const createGroup = (/** @type {string} */ name) =>
        broker.tool('consumer-groups', '--group', name, '--topic', 'orders', '--reset-offsets', '--to-earliest', '--execute');

    await t.test('a name with slashes and dots opens behind a proxy that decodes the path', async t => {
        const name = '../team//billing';
        await createGroup(name);
        const page = await openPage(t, broker, '#/groups');
        await page.route('**/api/v1/**', route => {
            const url = new URL(route.request().url());
            url.pathname = decodeURIComponent(url.pathname).replace(/\/+/g, '/');
            return route.continue({ url: url.href });
        });
        await page.getByRole('row', { name: 'billing' }).click();
        await page.getByRole('grid', { name: 'Partitions' }).waitFor();
    });

    await t.test('a name cannot reverse the text after it', async t => {
        await createGroup('left\u202eright');
        const page = await openPage(t, broker, `#/groups/${encodeURIComponent('left\u202eright')}`);
        await page.getByRole('grid', { name: 'Partitions' }).waitFor();
        const text = await page.locator('main').innerText();
        assert.match(text, /\\u202e/);
        assert.doesNotMatch(text, /\u202e/);
    });
});
