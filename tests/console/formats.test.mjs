// The choice of a decoder, and editing what it shows.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { openPage, startBroker } from './harness.mjs';
import { createTopic, pane, shows } from './recordlist.mjs';

const broker = await startBroker({ after });

test('a chosen format decodes the list, and an edited record keeps its format and its window', async t => {
    const start = '0000018bcfe56800';
    await createTopic(broker, 'sums', 1, [{ key: `61${start}`, keyFormat: 'hex', value: 1.5, valueFormat: 'double' }]);
    const page = await openPage(t, broker, '#/topics/sums/0/0');
    await shows(page, 2, ['a window 2023-11-14T22:13:20.000Z']);

    await page.getByRole('button', { name: 'Decode…' }).click();
    await page.getByRole('combobox', { name: 'Values' }).selectOption('double');
    await page.getByRole('button', { name: 'Show', exact: true }).click();
    await shows(page, 3, ['1.5']);
    await pane(page).getByText('1.5', { exact: true }).waitFor();

    await page.getByRole('button', { name: 'Send again…' }).click();
    await page.getByRole('textbox', { name: 'Key' }).fill('b');
    await page.getByRole('textbox', { name: 'Value' }).fill('2');
    await page.getByRole('dialog').getByRole('button', { name: 'Send', exact: true }).click();
    await page.getByText('Sent as 0:1').waitFor();

    const copy = await broker.api('GET', 'topics/sums/records/0/1?keyFormat=hex');
    assert.deepEqual([copy.key.text, copy.value.text], [`62${start}`, '4000000000000000']);
});
