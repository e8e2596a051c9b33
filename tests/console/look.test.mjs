import assert from 'node:assert/strict';
import test from 'node:test';
import { findViolations } from './accessibility.mjs';
import { openPage, startBroker } from './harness.mjs';
import { startOutage } from './outage.mjs';
import { LONG_NAME, show, startScene, views } from './scene.mjs';

/** Runs in the page. Lists text with a contrast below 4.5:1, sideways scrolling, and controls without a name. */
function findFlaws() {
    /** @type {string[]} */
    const flaws = [];
    const describe = (/** @type {Element} */ element) => `<${element.localName} class="${element.getAttribute('class') ?? ''}"> ${element.textContent?.slice(0, 40)}`;

    // The canvas blends the colours, in whichever notation they come.
    const canvas = /** @type {OffscreenCanvasRenderingContext2D} */ (new OffscreenCanvas(1, 1).getContext('2d', { willReadFrequently: true }));
    const paint = (/** @type {string} */ colour, alpha = 1) => {
        Object.assign(canvas, { fillStyle: colour, globalAlpha: alpha }).fillRect(0, 0, 1, 1);
    };
    const luminance = () => {
        const [red, green, blue] = [...canvas.getImageData(0, 0, 1, 1).data].map(byte => byte <= 10 ? byte / 3294.6 : ((byte / 255 + 0.055) / 1.055) ** 2.4);
        return 0.2126 * red + 0.7152 * green + 0.0722 * blue + 0.05;
    };

    for (const element of [document.documentElement, ...document.querySelectorAll('body *')]) {
        if (!element.checkVisibility()) continue;
        const style = getComputedStyle(element), isField = element.matches('input, select, textarea');
        const scrolls = element === document.documentElement || /auto|scroll/.test(style.overflowX) || element.matches('.table');
        if (scrolls && !isField && element.scrollWidth > element.clientWidth + 1) flaws.push(`is too wide: ${describe(element)}`);

        const hasName = element.ariaLabel || /** @type {HTMLInputElement} */ (element).labels?.length || (!isField && element.textContent?.trim());
        if (element.matches('a, button, input, select, textarea') && !hasName) flaws.push(`has no name: ${describe(element)}`);

        if (!isField && ![...element.childNodes].some(node => node instanceof Text && node.data.trim())) continue;
        const layers = [];
        for (let layer = /** @type {Element | null} */ (element); layer; layer = layer.parentElement) layers.unshift(getComputedStyle(layer));
        layers.forEach(layer => paint(layer.backgroundColor));
        const ground = luminance();
        paint(style.color, layers.reduce((alpha, layer) => alpha * Number(layer.opacity), 1));
        const contrast = Math.max(ground, luminance()) / Math.min(ground, luminance());
        if (contrast < 4.5) flaws.push(`has a contrast of ${contrast.toFixed(2)}: ${describe(element)}`);
    }
    if (document.querySelectorAll('main h1').length !== 1) flaws.push('has not exactly one main heading');
    return flaws;
}

/**
 * A full run of axe-core is slow, so later forms repeat only rules that depend on the theme or the width.
 * `findFlaws` checks the contrast in every form.
 * @type {{colorScheme: 'light' | 'dark', width: number, rules?: string[]}[]}
 */
const FORMS = [
    { colorScheme: 'light', width: 1280 },
    { colorScheme: 'dark', width: 390, rules: ['button-name', 'link-name', 'scrollable-region-focusable'] },
    { colorScheme: 'dark', width: 1280, rules: ['link-in-text-block'] },
];

/** @param {import('./harness.mjs').Page} page */
async function flawsInEveryForm(page) {
    const flaws = [];
    for (const { colorScheme, width, rules } of FORMS) {
        await page.emulateMedia({ colorScheme });
        await page.setViewportSize({ width, height: 720 });
        await page.evaluate(() => new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn))));
        const found = [...await page.evaluate(findFlaws), ...await findViolations(page, rules)];
        flaws.push(...new Set(found.map(flaw => `${colorScheme}, ${width} px: ${flaw}`)));
    }
    return flaws;
}

test('every page is readable in both themes and at the width of a phone', async t => {
    const broker = await startScene(t);
    const page = await openPage(t, broker, '#/connect');
    for (const view of views) {
        await t.test(view.name, async () => {
            await show(page, broker, view);
            assert.deepEqual(await flawsInEveryForm(page), []);
        });
    }

    await t.test('the views cover the whole menu', async () => {
        const menu = await page.locator('nav[aria-label=Pages] a').evaluateAll(links => links.map(link => link.getAttribute('href')));
        assert.deepEqual(menu.filter(address => !views.some(view => view.address === address)), []);
    });

    await t.test('the longest name shows its end in a list, and all of it on focus', async () => {
        await show(page, broker, { name: 'topics', address: '#/topics?q=stock-changed' });
        const name = page.locator('main .name', { hasText: LONG_NAME }).first();
        assert.ok(await name.evaluate(({ lastElementChild: tail }) => {
            const box = tail?.getBoundingClientRect();
            return box && document.elementFromPoint(box.right - 2, box.top + box.height / 2) === tail;
        }));
        await page.keyboard.press('j');
        assert.equal(await page.getByRole('tooltip').textContent(), LONG_NAME);
    });
});

test('the pages of a cluster with an outage are readable', async t => {
    const { brokers } = await startOutage(t);
    const page = await openPage(t, brokers[0], '#/connect');
    for (const address of ['#/', '#/topics', '#/topics/clicks?tab=partitions', '#/groups/analytics', '#/broker']) {
        await t.test(address, async () => {
            await show(page, brokers[0], { name: address, address });
            assert.deepEqual(await flawsInEveryForm(page), []);
        });
    }
});

test('the first visit is readable, and the check finds flaws', async t => {
    const page = await openPage(t, await startBroker(t));
    await page.locator('main pre').first().waitFor();
    assert.deepEqual(await flawsInEveryForm(page), []);

    await page.locator('main h1').evaluate(heading => void Object.assign(heading.style, { opacity: '0.3', minWidth: '2000px' }));
    assert.match((await page.evaluate(findFlaws)).join('\n'), /is too wide: <main[^]*has a contrast of [12]\.\d\d: <h1/);
    await page.locator('.brand img').evaluate(icon => icon.removeAttribute('alt'));
    assert.match((await findViolations(page)).join('\n'), /violates image-alt/);
});
