import { FoldedJson, html, route, setQuery, useMemo } from '../ui/index.js';

const LONGEST_TERM = 300;

/** A line of indented JSON: an optional name, and a value or a bracket. */
const LINE = /^ *(?:("(?:[^"\\]|\\.)*"): )?(.*?),?$/s;

/** Paths that mean a part of the record, unless `value.` comes first. */
const RESERVED = /^(key|value|headers?|partition|offset)(\.|$)/;

/** @param {string} text */
const quote = text => `"${text.replace(/["\\]/g, '\\$&')}"`;

/**
 * @param {string[]} names As JSON strings.
 * @param {string} value As JSON. A number is not parsed, so it keeps its digits.
 */
function termOf(names, value) {
    const steps = names.map(name => String(JSON.parse(name)));
    if (steps.length === 0 || steps.some(step => /^$|[[\]]/.test(step))) return undefined;
    const path = steps.join('.').replace(RESERVED, 'value.$&');
    const text = value[0] === '"' ? String(JSON.parse(value)) : value;
    const isPlain = /^[\w.@+-]+$/.test(text) && value !== '"null"';
    const term = `${/^[a-z_][\w.-]*$/i.test(path) ? path : quote(path)}=${isPlain ? text : quote(text)}`;
    return term.length > LONGEST_TERM || /[\p{Cc}\p{Cs}]/u.test(term) ? undefined : term;
}

/**
 * For each line with a single value, the term that selects it. A term leads through every item of an array.
 * @param {string} text
 */
function termsOf(text) {
    const parents = /** @type {string[]} */ ([]);
    // The last line is a bracket, or is cut off.
    return text.split('\n').slice(0, -1).map(line => {
        const [, name = '', value = ''] = LINE.exec(line) ?? [];
        if (value === '{' || value === '[') parents.push(name);
        if (value === '}' || value === ']') parents.pop();
        try {
            return /^["\w-]/.test(value) ? termOf([...parents, name].filter(Boolean), value) : undefined;
        } catch {
            // A payload with a JSON Schema id may be malformed.
            return undefined;
        }
    });
}

/** @param {string} term */
function addToSearch(term) {
    const q = route.query.get('q')?.trim() ?? '';
    if (!` ${q} `.includes(` ${term} `)) setQuery({ q: `${q} ${term}`.trim() });
}

/**
 * A record's indented value, in which each field can be added to the search.
 * @param {{text: string, escape: import('../ui/syntax.js').Escape}} props
 */
export function SearchableJson({ text, escape }) {
    const terms = useMemo(() => termsOf(text), [text]);
    const afterLine = (/** @type {number} */ index) => {
        const term = terms[index];
        const label = `Add ${term} to the search`;
        return term && html`<button type="button" class="records-term" aria-label=${label} title=${label} onClick=${() => addToSearch(term)} />`;
    };
    return html`<${FoldedJson} text=${text} escape=${escape} afterLine=${afterLine} />`;
}
