// node screenshots.mjs FOLDER [VIEW...] writes a picture of each view in both themes, and one at a phone's width.
import { join } from 'node:path';
import { closeBrowser, openPage, startBroker } from './harness.mjs';
import { startOutage } from './outage.mjs';
import { show, startScene, views } from './scene.mjs';

const [folder = '../../artifacts/screenshots', ...chosen] = process.argv.slice(2);

/** @type {(() => unknown)[]} */
const cleanUps = [];
const scope = { after: (/** @type {() => unknown} */ cleanUp) => void cleanUps.push(cleanUp) };

/**
 * @param {import('./harness.mjs').Page} page
 * @param {string} name
 */
async function capture(page, name) {
    if (name === 'overview' || name === 'outage') await page.getByRole('list', { name: 'Groups' }).getByText(/[1-9]\d*\/s/).first().waitFor();
    await page.mouse.move(0, 0);
    for (const [form, colorScheme, width, height] of /** @type {const} */ ([['phone', 'light', 390, 780], ['dark', 'dark', 1280, 720], ['light', 'light', 1280, 720]])) {
        await page.emulateMedia({ colorScheme });
        await page.setViewportSize({ width, height });
        await page.screenshot({ path: join(folder, `${name}-${form}.png`) });
    }
    console.log(name);
}

try {
    if (chosen.length === 0 || chosen.includes('first-visit')) {
        const empty = await startBroker(scope), page = await openPage(scope, empty);
        await page.locator('main pre').first().waitFor();
        await capture(page, 'first-visit');
        await page.close();
    }
    if (chosen.length === 0 || chosen.includes('outage')) {
        const { brokers } = await startOutage(scope), page = await openPage(scope, brokers[0]);
        await capture(page, 'outage');
        await page.close();
    }
    const broker = await startScene(scope), page = await openPage(scope, broker, '#/connect');
    for (const view of views.filter(({ name }) => chosen.length === 0 || chosen.includes(name))) {
        await show(page, broker, view);
        await capture(page, view.name);
    }
} finally {
    for (const cleanUp of cleanUps) {
        await Promise.resolve().then(cleanUp).catch(error => {
            console.error(error);
            process.exitCode = 1;
        });
    }
    await closeBrowser();
}
