import { apiUrl, Button, copy, fetchApi, formatBytes, formatCount, html, InlineError, Notice, useMemo, useRepeat, useState } from '../ui/index.js';
import { SearchableJson } from './terms.js';
import { blockText, detailOf, hexOf, isDecoded, isJson, note, spaced, startOf, visible } from './text.js';

/** @typedef {import('./record.js').Payload} Payload */
/** @typedef {{payload: Payload | null, path: string, formats?: import('./formats.js').Formats}} Part A key, value or header, and the API path of its bytes. */

const SHOWN_CHARACTERS = 16_384, DUMP_BYTES = 2048, DUMP_WIDTH = 8, MOST_COPIED_BYTES = 32 << 20;

/**
 * Copies the whole payload as written, or as hex digits if it is not text. It throws if that is not possible.
 * @param {Part} part
 * @param {string} what
 */
export async function copyPart({ payload, path, formats }, what) {
    if (!payload) throw new Error(`Nothing was copied: ${what} is null.`);
    // With logical values, a Connect envelope would be sent again as another record.
    const isRewritten = payload.format === 'connect';
    if (payload.brief && !payload.cut) return copy(payload.brief, what);
    if (!payload.cut && !isRewritten) return copy(payload.text, payload.format === 'hex' ? `${what} as hex` : what);
    if (payload.size > MOST_COPIED_BYTES) throw new Error(`Nothing was copied: ${what} is larger than ${formatBytes(MOST_COPIED_BYTES)}. Download it.`);
    const query = { decoded: isDecoded(payload) && !isRewritten, ...formats };
    const bytes = new Uint8Array(await (await fetchApi({ path, query })).arrayBuffer());
    const text = payload.format === 'hex' ? undefined : strictText(bytes);
    if (text === undefined && bytes.length > MOST_COPIED_BYTES / 32) throw new Error(`Nothing was copied: ${what} is large and not text. Download it.`);
    return copy(text ?? hexOf(bytes), text === undefined ? `${what} as hex` : what);
}

/** @param {Uint8Array} bytes */
function strictText(bytes) {
    try {
        return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
    } catch {
        return undefined;
    }
}

/**
 * The format and size of a payload, and the buttons that take it away.
 * @param {{part: Part, what: string, title?: import('../ui/html.js').Children, children?: import('../ui/html.js').Children}} props
 */
export function PartTools({ part, what, title, children }) {
    const [error, setError] = useState(/** @type {Error | null} */ (null));
    const { payload, path } = part;
    const hasSchema = payload?.format === 'avro' || payload?.format === 'protobuf';
    const schema = payload?.schemaId ? `schema ${payload.schemaId}` : hasSchema && 'no schema id';
    const facts = payload && [payload.format, payload.message, schema, formatBytes(payload.size)].filter(Boolean).join(' · ');
    return html`
        <div class="toolbar records-small">
            <span class="grow">${title} <small title=${payload && `${formatCount(payload.size)} bytes`}>${facts}</small></span>
            ${children}
            ${payload && html`
                <${Button} aria-label=${`Copy ${what}`} onClick=${() => copyPart(part, `the ${what}`).then(() => setError(null), setError)}>Copy<//>
                <a class="button" aria-label=${`Download ${what}`} href=${apiUrl(path)} download>Download</a>`}
        </div>
        <${InlineError} error=${error} />`;
}

/**
 * The content of a payload. Long text appears in steps, because laying it out takes time.
 * @param {{part: Part, absent: string, label: string, isIndented?: boolean, step?: number}} props
 */
export function PartText({ part: { payload, path, formats }, absent, label, isIndented, step = SHOWN_CHARACTERS }) {
    const [length, setLength] = useState(step);
    const text = useMemo(() => payload ? blockText(payload, isIndented) : '', [payload?.text, payload?.brief, payload?.format, isIndented]);
    const hasFolds = isIndented && !!payload && isJson(payload);
    const content = useMemo(() => {
        const start = startOf(text, length), escape = (/** @type {string} */ part) => visible(part, true);
        return hasFolds ? html`<${SearchableJson} text=${start} escape=${escape} />` : escape(start);
    }, [text, length, hasFolds]);
    if (!payload || payload.format === 'empty') return html`<p class="records-text" role="group" aria-label=${label}>${note(payload ? 'empty' : absent)}</p>`;
    return html`
        ${payload.problem && !payload.brief && html`<${Notice}>${payload.problem}<//>`}
        ${payload.format === 'connect' && html`<small>Dates and decimals are decoded. Copy and Download give the stored JSON.</small>`}
        <pre class="records-text" tabindex="0" role="group" aria-label=${label}>${content}</pre>
        ${detailOf(payload) && html`<small>${detailOf(payload)}</small>`}
        ${(text.length > length || payload.cut) && html`
            <div class="toolbar records-small">
                <small>This is the start of ${formatBytes(payload.size)}.</small>
                ${text.length > length ? html`<${Button} onClick=${() => setLength(length + Math.max(length, SHOWN_CHARACTERS))}>Show more<//>`
                : html`<a href=${apiUrl(path, { decoded: isDecoded(payload) && payload.format !== 'connect', ...formats })} download>Download all of it</a>`}
            </div>`}`;
}

/**
 * The stored bytes as a hex dump, one page at a time.
 * @param {{part: Part}} props
 */
export function Dump({ part: { payload, path } }) {
    const [start, setStart] = useState(0);
    const [shown, setShown] = useState(/** @type {{text?: string, error?: Error}} */ ({}));
    const size = payload?.size ?? 0, last = Math.floor((size - 1) / DUMP_BYTES) * DUMP_BYTES;
    useRepeat(size === 0 ? null : async signal => {
        try {
            const response = await fetchApi({ path, query: { start, length: Math.min(DUMP_BYTES, size - start) } }, signal);
            setShown({ text: dump(new Uint8Array(await response.arrayBuffer()), start) });
        } catch (error) {
            if (!signal.aborted) setShown({ error: /** @type {Error} */ (error) });
            throw error;
        }
    }, [path, start], 0);
    if (size === 0) return html`<p class="records-text">${note(payload ? 'empty' : 'null')}</p>`;
    const steps = Object.entries({ First: 0, Previous: start - DUMP_BYTES, Next: start + DUMP_BYTES, Last: last });
    return html`
        ${last > 0 && html`
            <div class="toolbar records-small">
                ${steps.map(([label, to]) => html`<${Button} onClick=${() => setStart(Math.max(0, Math.min(last, to)))}>${label}<//>`)}
                <small>page ${formatCount(start / DUMP_BYTES + 1)} of ${formatCount(last / DUMP_BYTES + 1)}</small>
            </div>`}
        <${InlineError} error=${shown.error} />
        ${shown.text && html`<pre class="records-text records-dump" tabindex="0" role="group" aria-label="Bytes">${shown.text}</pre>`}`;
}

/**
 * @param {Uint8Array} bytes
 * @param {number} start
 */
const dump = (bytes, start) => Array.from({ length: Math.ceil(bytes.length / DUMP_WIDTH) }, (_, index) => {
    const row = bytes.subarray(index * DUMP_WIDTH, (index + 1) * DUMP_WIDTH);
    const letters = String.fromCharCode(...row).replace(/[^ -~]/g, '.');
    return `${(start + index * DUMP_WIDTH).toString(16).padStart(8, '0')}  ${spaced(hexOf(row)).padEnd(3 * DUMP_WIDTH)} ${letters}`;
}).join('\n');
