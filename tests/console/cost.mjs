// node cost.mjs [ROUNDS [OPTION...]] measures what an open page costs a producer. It alternates `compat-load produce` without a page and with each view.
// The options go to compat-load.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { closeBrowser, openPage, run, startBroker } from './harness.mjs';

const LOAD = fileURLToPath(new URL('../load/bin/Release/net10.0/compat-load', import.meta.url));
const VIEWS = ['no page', '#/', '#/topics/load'];
const [rounds = '9', ...options] = process.argv.slice(2);

/** @type {(() => unknown)[]} */
const cleanUps = [];
const scope = { after: (/** @type {() => unknown} */ cleanUp) => void cleanUps.push(cleanUp) };

/** @param {number[]} values */
const median = values => values.toSorted((one, other) => one - other)[values.length >> 1];

try {
    // Short retention keeps the page cache from growing between the rounds.
    const broker = await startBroker(scope, { settings: { 'log.retention.check.interval.ms': 200, 'log.segment.delete.delay.ms': 1 } });
    await broker.api('POST', 'topics', { name: 'load', settings: { 'retention.bytes': '100000000', 'segment.bytes': '50000000' } });
    const page = await openPage(scope, broker);
    const cpuMs = () => readFileSync(`/proc/${broker.pid()}/stat`, 'utf8').split(' ').slice(13, 15).reduce((sum, ticks) => sum + 10 * Number(ticks), 0);
    const results = VIEWS.map(view => ({ view, rates: /** @type {number[]} */ ([]), cpu: /** @type {number[]} */ ([]) }));
    for (let round = 0; round < Number(rounds); round++) {
        for (const { view, rates, cpu } of results) {
            await page.goto(view.startsWith('#') ? broker.url + view : 'about:blank', { waitUntil: 'load' });
            const before = cpuMs();
            const output = await run(LOAD, ['produce', '--bootstrap', broker.bootstrap, '--topic', 'load', '--size', '100', '--warmup', '1', '--seconds', '2', '--json', ...options]);
            rates.push(JSON.parse(/^\{.*/m.exec(output)?.[0] ?? output).steps[0].ratePerSecond);
            cpu.push(cpuMs() - before);
        }
    }
    for (const { view, rates, cpu } of results) {
        const ratio = median(rates.map((rate, round) => rate / results[0].rates[round]));
        console.log(`${view.padEnd(14)} ${Math.round(median(rates))} records/s, ratio ${ratio.toFixed(3)}, ${median(cpu)} ms of the broker's CPU`);
    }
} finally {
    await Promise.allSettled(cleanUps.map(async cleanUp => cleanUp()));
    await closeBrowser();
}
