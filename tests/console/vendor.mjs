// Checks that the page's vendored files equal those of the pinned packages. With --write, it copies them.
import { copyFileSync, readFileSync } from 'node:fs';

const files = { 'preact.js': 'preact/dist/preact.mjs', 'hooks.js': 'preact/hooks/dist/hooks.mjs', 'htm.js': 'htm/dist/htm.mjs' };

for (const [name, source] of Object.entries(files)) {
    const pinned = new URL(`node_modules/${source}`, import.meta.url);
    const vendored = new URL(`../../src/Web/Console/Page/vendor/${name}`, import.meta.url);
    if (process.argv.includes('--write')) {
        copyFileSync(pinned, vendored);
    } else if (!readFileSync(pinned).equals(readFileSync(vendored))) {
        console.error(`error: vendor/${name} differs from ${source}. Run "npm run vendor" in tests/console.`);
        process.exitCode = 1;
    }
}
