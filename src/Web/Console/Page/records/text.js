import { colourJson, html, useMemo } from '../ui/index.js';
import { SCALAR_FORMATS } from './formats.js';

/** @typedef {import('./record.js').Payload} Payload */

const MOST_INDENT = 20, LINE_LENGTH = 240, TAG_PADDING = 3;

// Characters that show as nothing, look like a space, or reorder their neighbours. The joiners within an emoji are left alone.
const UNSEEN = String.raw`(?:(?! |(?<=\p{Extended_Pictographic}|\p{Emoji_Modifier})(?:\u200d|\ufe0f))[\p{Cc}\p{Cf}\p{Cs}\p{Z}\p{Default_Ignorable_Code_Point}])`;
const IN_LINE = new RegExp(`(^ +|(?<! ) +$|${UNSEEN}+)`, 'u');
const IN_BLOCK = new RegExp(`(^[ \\t\\n]+$|(?<! ) +$|\\n$|(?:(?![\\t\\n])${UNSEEN})+)`, 'u');

/** @type {Record<string, string>} */
const NAMES = { ' ': '␣', '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** @param {string} character */
function escape(character) {
    const digits = character.codePointAt(0)?.toString(16) ?? '';
    return NAMES[character] ?? (digits.length > 4 ? `\\u{${digits}}` : `\\u${digits.padStart(4, '0')}`);
}

/**
 * Text in which every character can be seen. A block keeps its line breaks and tabs.
 * @param {string} text
 */
export const visible = (text, isBlock = false) => text.split(isBlock ? IN_BLOCK : IN_LINE)
    .map((part, index) => index % 2 === 0 ? part : html`<span class="records-escape">${[...part].map(escape).join('')}</span>`);

/**
 * The start of a text, without half a character.
 * @param {string} text
 * @param {number} length
 */
export const startOf = (text, length) => text.slice(0, (text.codePointAt(length - 1) ?? 0) > 0xffff ? length + 1 : length);

/**
 * A text on one line.
 * @param {string} text
 */
export const line = (text, length = LINE_LENGTH) => [visible(startOf(text, length)), text.length > length && '…'];

/** What is said about a payload, as opposed to its content. @param {string} words */
export const note = words => html`<i class="records-note">${words}</i>`;

/** @param {Payload} payload */
export const isJson = payload => !['empty', 'text', 'hex'].includes(payload.format) && !isScalar(payload);

/** @param {Payload} payload */
export const isScalar = payload => SCALAR_FORMATS.some(({ value }) => value === payload.format);

/** @param {Payload} payload */
export const isDecoded = payload => isJson(payload) && payload.format !== 'json';

/**
 * What the text of a payload leaves out.
 * @param {Payload} payload
 */
export function detailOf({ window, suffix, suffixSize, number, size, brief }) {
    if (window) return `window ${window}`;
    if (suffix) return `and ${suffixSize} unread ${suffixSize === 1 ? 'byte' : 'bytes'}: ${spaced(suffix.slice(0, 64))}`;
    return number && !brief ? `${number} as Java's ${size === 8 ? 'long' : 'int'}` : '';
}

/** @param {string} digits */
export const spaced = digits => digits.replace(/..(?!$)/g, '$& ');

/** @param {Uint8Array} bytes */
export const hexOf = bytes => Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join('');

/**
 * A payload on one line.
 * @param {Payload | null} payload
 * @param {string} absent The words for null.
 * @param {number} [length]
 */
export function preview(payload, absent, length = LINE_LENGTH) {
    if (!payload || payload.format === 'empty') return note(payload ? 'empty' : absent);
    const text = previewText(payload, length);
    // Only a plain line marks the white space at its ends.
    const content = isJson(payload) && text === text.trim() ? html`<${JsonLine} text=${text} length=${length} />` : line(text, length);
    const tag = hasTag(payload) && html`<span class="tag" title=${payload.problem}>${tagOf(payload)}</span> `;
    return [tag, content, payload.suffix && note(` ${detailOf(payload)}`)];
}

/**
 * The width of a preview, in characters of the monospace font. Characters beyond Latin may take two.
 * @param {Payload | null} payload
 * @param {number} length
 */
export function previewWidth(payload, length) {
    if (!payload) return 0;
    const parts = startOf(previewText(payload, length), length + 1).split(IN_LINE);
    const text = parts.map((part, index) => index % 2 === 0 ? part : `${[...part].map(escape).join('')} `).join('');
    const suffixWidth = payload.suffix ? detailOf(payload).length + 1 : 0;
    return text.replace(/[^ -\u024f]/g, '..').length + suffixWidth + (hasTag(payload) ? tagOf(payload).length + TAG_PADDING : 0);
}

/** @param {Payload} payload */
const hasTag = payload => payload.format === 'hex' || isDecoded(payload);

/** As hex, a small long is mostly zeros. @param {Payload} payload */
const longOf = payload => payload.size === 8 ? payload.number : undefined;

/** @param {Payload} payload */
const tagOf = payload => longOf(payload) ? 'as long' : payload.message?.split('.').at(-1) ?? payload.format;

/**
 * @param {Payload} payload
 * @param {number} length
 */
function previewText(payload, length) {
    if (payload.format === 'hex') return longOf(payload) ?? spaced(payload.text.slice(0, length));
    if (payload.brief) return payload.brief;
    return isJson(payload) ? payload.text.replace(/\r?\n[ \t]*/g, ' ') : payload.text;
}

/** @param {{text: string, length: number}} props */
const JsonLine = ({ text, length }) =>
    useMemo(() => [colourJson(startOf(text, length), visible), text.length > length && '…'], [text, length]);

/**
 * A payload as a block of text.
 * @param {Payload} payload
 */
export function blockText(payload, isIndented = false) {
    if (payload.format === 'hex') return payload.brief ?? spaced(payload.text);
    const text = payload.brief ?? payload.text;
    return isIndented && isJson(payload) ? withoutEscapes(indent(text)) : text;
}

/**
 * Replaces the escapes of visible characters in JSON. System.Text.Json writes them for all but plain ASCII.
 * @param {string} text
 */
const withoutEscapes = text => text.replace(/\\u[dD][89abAB]\p{AHex}{2}\\u\p{AHex}{4}|\\u\p{AHex}{4}|\\\\/gu, written => {
    const character = String(JSON.parse(`"${written}"`));
    return /^[\p{L}\p{M}\p{N}\p{P}\p{S}]$/u.test(character) ? JSON.stringify(character).slice(1, -1) : written;
});

/**
 * Indents JSON, or the start of it. Only the white space between tokens changes, so digits, escapes and repeated names stay.
 * @param {string} text
 */
export function indent(text) {
    let depth = 0;
    const newLine = () => `\n${'  '.repeat(Math.max(0, Math.min(depth, MOST_INDENT)))}`;
    return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"?|\{[ \t\r\n]*\}|\[[ \t\r\n]*\]|[{}[\],:]|[ \t\r\n]+/gs, token => {
        switch (token) {
            case '{': case '[': depth++; return token + newLine();
            case '}': case ']': depth--; return newLine() + token;
            case ',': return token + newLine();
            case ':': return ': ';
            default: return token[0] === '"' ? token : token.replace(/\s/g, '');
        }
    });
}
