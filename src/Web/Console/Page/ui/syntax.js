import { useMemo, useState } from 'preact/hooks';
import { html } from './html.js';

/** @import { Children } from './html.js' */
/** @typedef {(text: string) => Children} Escape Makes the characters of a text visible. */

/** Further lines are plain text, because each coloured one has several elements. */
const MOST_LINES = 3000;

/** A string, which may be cut off, or a number or literal. */
const TOKEN = /("[^"\\]*(?:\\.[^"\\]*)*"?|[\w.+-]+)/s;

/**
 * @param {string} token
 * @param {string} following
 */
function kindOf(token, following) {
    if (token[0] !== '"') return /^[a-z]/.test(token) ? 'literal' : 'number';
    return following.trimStart()[0] === ':' ? 'name' : 'string';
}

/**
 * Colours JSON, or a part of it. It is not parsed, so digits, escapes and repeated names stay as written.
 * @param {string} text
 * @param {Escape} escape
 */
export const colourJson = (text, escape) => text.split(TOKEN).map((part, index, parts) => {
    if (index % 2 === 1) return html`<span class="json-${kindOf(part, parts[index + 1])}">${escape(part)}</span>`;
    return /^[ -~]*$/.test(part) ? part : escape(part);
});

/**
 * For each line that opens an object or array, the line that closes it. In a text that is cut off, that is the line after the last.
 * @param {string[]} lines
 */
function findFolds(lines) {
    const ends = /** @type {Map<number, number>} */ (new Map()), open = /** @type {number[]} */ ([]);
    lines.forEach((line, index) => {
        if (/^ *[}\]]/.test(line)) ends.set(open.pop() ?? -1, index);
        if (/[{[]$/.test(line) && index < lines.length - 1) open.push(index);
    });
    open.forEach(index => ends.set(index, lines.length));
    return ends;
}

/**
 * Indented JSON with colours and folds, as the content of a `pre`.
 * @param {{text: string, escape?: Escape, afterLine?: (index: number) => Children}} props
 */
export function FoldedJson({ text, escape = part => part, afterLine }) {
    const [folded, setFolded] = useState(/** @type {number[]} */ ([]));
    return useMemo(() => {
        const lines = text.split('\n'), ends = findFolds(lines), shown = [];
        let next = 0;
        while (next < lines.length && shown.length < MOST_LINES) {
            const index = next, end = ends.get(index), isFolded = end !== undefined && folded.includes(index);
            const toggle = () => setFolded(isFolded ? folded.filter(other => other !== index) : [...folded, index]);
            next = (isFolded ? end : index) + 1;
            shown.push(html`
                <span key=${index}>
                    ${end !== undefined && html`
                        <button type="button" class="json-fold" aria-expanded=${!isFolded} onClick=${toggle}
                            aria-label="Line ${index + 1}: ${lines[index].trim().slice(0, 80)}" />`}
                    ${colourJson(lines[index], escape)}
                    ${afterLine?.(index)}
                    ${isFolded && html`<span class="json-gap" onClick=${toggle}>…</span>${lines[end]?.trimStart()}`}
                    ${next < lines.length && '\n'}
                </span>`);
        }
        return html`<code class="json">${shown}${escape(lines.slice(next).join('\n'))}</code>`;
    }, [text, folded]);
}
