// Runs axe-core in a page.
import axe from 'axe-core';

/**
 * Lists the violations of WCAG A and AA and of axe-core's best practices, whatever their impact.
 * @param {import('./harness.mjs').Page} page
 * @param {string[]} [rules] The ids of the rules to run; all by default.
 */
export async function findViolations(page, rules) {
    // The page's security policy forbids a script element, but not the debugger's evaluation.
    if (!await page.evaluate(() => 'axe' in window)) await page.evaluate(axe.source);
    return page.evaluate(async only => {
        const { violations } = await axe.run(document, { ...only, resultTypes: ['violations'], preload: false });
        return violations.flatMap(({ id, nodes }) => nodes.map(node => `violates ${id}: ${node.html.slice(0, 160)}`));
    }, rules ? { runOnly: rules } : {});
}
