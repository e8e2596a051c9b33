import { html, path, Pending, plural, Section, useMemo, usePoll } from '../ui/index.js';

/** @import { SubjectVersion } from './json.js' */
/** @typedef {{sign: ' ' | '+' | '-', text: string}} Line */

/** The comparison needs a table with a cell for each pair of lines. */
const MOST_COMPARED_LINES = 3000;
const CONTEXT_LINES = 3;
const TONES = { ' ': 'quiet', '+': 'good', '-': 'bad' };

/** @param {SubjectVersion} version */
const linesOf = ({ formatted, schema, references }) => [
    ...(formatted ?? schema).split('\n'),
    ...references.map(({ name, subject, version }) => `Reference ${name}: ${subject}, version ${version}`),
];

/**
 * Aligns two texts by their longest common subsequence of lines.
 * @param {string[]} before
 * @param {string[]} after
 */
function align(before, after) {
    const common = Array.from({ length: before.length + 1 }, () => new Uint16Array(after.length + 1));
    for (let i = before.length - 1; i >= 0; i--) {
        for (let j = after.length - 1; j >= 0; j--) {
            common[i][j] = before[i] === after[j] ? common[i + 1][j + 1] + 1 : Math.max(common[i + 1][j], common[i][j + 1]);
        }
    }
    const lines = /** @type {Line[]} */ ([]);
    for (let i = 0, j = 0; i < before.length || j < after.length;) {
        if (before[i] === after[j]) {
            lines.push({ sign: ' ', text: before[i++] });
            j++;
        } else if (i < before.length && common[i + 1][j] === common[i][j]) {
            lines.push({ sign: '-', text: before[i++] });
        } else {
            lines.push({ sign: '+', text: after[j++] });
        }
    }
    return lines;
}

/**
 * @param {string[]} before
 * @param {string[]} after
 */
function difference(before, after) {
    if (Math.max(before.length, after.length) > MOST_COMPARED_LINES) {
        return html`<p class="quiet">Schemas with more than ${plural(MOST_COMPARED_LINES, 'line')} are not compared.</p>`;
    }
    const lines = align(before, after);
    const isShown = lines.map((_, index) => lines.slice(Math.max(0, index - CONTEXT_LINES), index + CONTEXT_LINES + 1).some(({ sign }) => sign !== ' '));
    if (!isShown.includes(true)) return html`<p class="quiet">The text is the same.</p>`;
    const rows = lines.map(({ sign, text }, index) => isShown[index]
        ? html`<div class=${TONES[sign]}>${sign} ${text}</div>`
        : (index === 0 || isShown[index - 1]) && html`<div class="quiet">…</div>`);
    return html`<pre class="schemas-text" role="group" aria-label="Changed lines">${rows}</pre>`;
}

/** @param {{subject: string, current: SubjectVersion, previous: number}} props */
export function Changes({ subject, current, previous }) {
    /** @type {ReturnType<typeof usePoll<SubjectVersion>>} */
    const poll = usePoll(path`schemas/${subject}?version=${previous}`, {}, { every: 0, quiet: true });
    const content = useMemo(() => poll.data && difference(linesOf(poll.data), linesOf(current)), [poll.data, current]);
    return html`<${Section} title=${`Changes from version ${previous}`}><${Pending} poll=${poll} what="that version" />${content}<//>`;
}
