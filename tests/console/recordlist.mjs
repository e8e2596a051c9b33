// What the tests of the topic's records share.
import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { until } from './harness.mjs';

/** @typedef {import('./harness.mjs').Page} Page */
/** @typedef {import('./harness.mjs').Broker} Broker */

/** @param {Page} page */
export const grid = page => page.getByRole('grid', { name: 'Records' });

/** @param {Page} page */
export const pane = page => page.getByRole('complementary', { name: 'Record' });

/** @param {Page} page */
export const progress = page => page.getByRole('status', { name: 'Progress' });

/** The cells of the rows in the document. @param {Page} page */
export const rows = page => page.locator('[aria-label=Records] [role=rowgroup] [role=row]')
    .evaluateAll(elements => elements.map(row => [...row.children].map(cell => cell.textContent ?? '')));

/**
 * Waits until a column has these texts. Time, offset, key and value are the columns 0 to 3.
 * @param {Page} page
 * @param {number} column
 * @param {string[]} expected
 */
export const shows = (page, column, expected) => until('the rows', async () => (assert.deepEqual((await rows(page)).map(cells => cells[column]), expected), true));

/**
 * Scrolls through the list from its top until it has seen a number of rows.
 * @param {Page} page
 * @param {number} count
 * @returns {Promise<string[][]>}
 */
export const scrollThrough = (page, count) => grid(page).evaluate(async (table, count) => {
    const seen = [];
    for (const end = Date.now() + 60_000; seen.length < count && Date.now() < end; await new Promise(requestAnimationFrame)) {
        table.scrollTop = seen.length * 24;
        for (let row; seen.length < count && (row = table.querySelector(`[aria-rowindex="${seen.length + 2}"]`));) seen.push([...row.children].map(cell => cell.textContent ?? ''));
    }
    return seen;
}, count);

/**
 * @param {Page} page
 * @param {import('playwright-core').Locator} link
 */
export async function download(page, link) {
    const [file] = await Promise.all([page.waitForEvent('download'), link.click()]);
    return readFile(await file.path());
}

/**
 * @param {Broker} broker
 * @param {string} name
 * @param {object[]} [records]
 */
export async function createTopic(broker, name, partitions = 1, records = [], settings = {}) {
    await broker.api('POST', 'topics', { name, partitions, settings: { 'retention.ms': '-1', ...settings } });
    if (records.length > 0) await broker.api('POST', `topics/${name}/records`, records);
}

/** @param {number} count */
export const numbers = (count, first = 0) => Array.from({ length: count }, (_, index) => first + index);
