// Converts a key, a value or a header to what the form edits, and back to the members of a request.
import { formatBytes } from '../ui/index.js';
import { showText, storedText } from './lineends.js';
import { isScalar, spaced } from './text.js';

/** @typedef {import('./record.js').Payload} Payload */
/**
 * @typedef {object} Encoding
 * @property {string} form
 * @property {string} [subject]
 * @property {string} [schemaId]
 * @property {string} [message] The Protobuf message.
 * @property {string} [window] The window of the original key.
 * @property {string} [suffix] That window as hex digits.
 * @property {boolean} [isTouched]
 * @property {boolean} [isFormChosen] The user has chosen the form, so text does not get the topic's schema.
 * @property {boolean} [isStored] The text began as stored bytes.
 * @property {string} [hiddenForm] With the form `null`, the form of the text that the field hides.
 * @property {boolean} [clearsToNull] Deleting all text gives null, and not an empty text.
 * @property {boolean} [isMultiline] The original has a line break, which a field of one line would drop.
 * @property {number} [size] That of an original that the form cannot show.
 * @property {string} [loss] Why the text does not have the original's bytes.
 */
/** @typedef {Encoding & import('./lineends.js').ShownText} Draft */
/** @typedef {{name: Draft, value: Draft}} HeaderDraft */

const MOST_EDITED_HEADERS = 50;

/** The broker may have cut a longer name. */
const LONGEST_EDITED_NAME = 1000;

/** Whether the broker encodes the text of a form. Headers have only the other forms. @param {string} form */
export const isEncoded = form => !['text', 'hex', 'null'].includes(form);

/** @param {string} form */
export const usesSchema = form => ['schema', 'avro-json', 'unprefixed'].includes(form);

/**
 * @param {Payload} payload
 * @param {string} chosen The format that it was read with.
 */
function formOf(payload, chosen) {
    if (['avro', 'protobuf', 'json-schema'].includes(payload.format)) {
        if (!payload.schemaId) return 'unprefixed';
        return chosen === 'avro-json' ? chosen : 'schema';
    }
    return isScalar(payload) || ['hex', 'connect'].includes(payload.format) ? payload.format : 'text';
}

/** The whole text to edit, if the broker has sent it. @param {Payload} payload */
function textOf(payload) {
    if (payload.format === 'json-schema') return payload.written;
    if (payload.cut) return undefined;
    if (payload.format === 'hex') return spaced(payload.text);
    return payload.format === 'avro' ? payload.brief ?? payload.text : payload.text;
}

/**
 * @param {Payload} payload
 * @param {string} chosen
 */
function lossOf(payload, chosen) {
    if (payload.format === 'internal') return 'It is shown decoded.';
    return chosen === 'text' && payload.text.includes('\ufffd') ? 'It is shown with \ufffd for bytes that are not UTF-8.' : undefined;
}

/**
 * @param {string | undefined} text
 * @param {number} size
 */
function fieldOf(text, size) {
    const shown = text === undefined ? undefined : showText(text);
    return shown ? { ...shown, isMultiline: shown.text.includes('\n') } : { text: '', size };
}

/**
 * @param {Payload | null} payload
 * @returns {Draft}
 */
export function draftOf(payload, chosen = '') {
    if (!payload) return { form: 'null', text: '', clearsToNull: true };
    const { message, window, suffix } = payload;
    const form = formOf(payload, chosen);
    const schemaId = usesSchema(form) ? payload.schemaId : undefined;
    return { form, isStored: true, schemaId, message, window, suffix, loss: lossOf(payload, chosen), ...fieldOf(textOf(payload), payload.size) };
}

/**
 * @param {import('./json.js').PartTemplate | null | undefined} template
 * @returns {Draft | undefined}
 */
export function draftOfTemplate(template) {
    if (!template) return undefined;
    const { format, text, subject, schemaId, message } = template;
    return { form: format, text, subject: subject ?? undefined, schemaId: String(schemaId), message: message ?? undefined };
}

/**
 * @param {import('./record.js').Row} record
 * @returns {HeaderDraft[] | null} Null if the form cannot show all headers completely.
 */
export function draftsOfHeaders({ headers, headerCount }) {
    if (headerCount > MOST_EDITED_HEADERS) return null;
    const drafts = headers.map(([name, payload]) => ({
        name: { form: 'text', ...fieldOf(name.length > LONGEST_EDITED_NAME ? undefined : name, name.length) },
        value: draftOf(payload),
    }));
    return drafts.some(({ name, value }) => name.size || value.size) ? null : drafts;
}

/** A cleared key is no key. A key whose field began empty stays what it was. @param {Draft} draft */
export const asKey = draft => ({ ...draft, clearsToNull: draft.text !== '' || draft.form === 'null' });

/**
 * The form that a draft has with a new text.
 * @param {Draft} draft
 * @param {string} text
 */
export function formAfter({ form, clearsToNull }, text) {
    if (form === 'null') return 'text';
    return form === 'text' && text === '' && clearsToNull ? 'null' : form;
}

/** @param {string} text */
const hexOf = text => spaced(Array.from(new TextEncoder().encode(text), byte => byte.toString(16).padStart(2, '0')).join(''));

/** The digits of whole bytes, or null for any other text. @param {string} text */
function digitsOf(text) {
    const digits = text.replace(/\s/g, '');
    return digits.length % 2 === 0 && !/[^\da-f]/i.test(digits) ? digits : null;
}

/** The text with exactly these bytes, if a field can show it. @param {string} digits */
function decodeHex(digits) {
    const bytes = Uint8Array.from(digits.match(/../g) ?? [], pair => parseInt(pair, 16));
    try {
        return showText(new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes));
    } catch {
        return undefined;
    }
}

/**
 * A draft in another form. Stored bytes stay the same between hex and text. The text of a new record stays as it is typed.
 * @param {Draft} draft
 * @param {string} form
 * @returns {Draft | null} Null if the bytes cannot be converted.
 */
export function withForm(draft, form) {
    const from = draft.form === 'null' ? draft.hiddenForm : draft.form;
    if (form === 'null') return { ...draft, form, hiddenForm: from };
    const changesNotation = (from === 'hex') !== (form === 'hex');
    if (!draft.isStored || draft.text === '' || !changesNotation) return { ...draft, form };
    const plain = { ...draft, form, hasCrLf: false, mark: undefined };
    if (form === 'hex') return from === 'text' ? { ...plain, text: hexOf(storedText(draft)) } : null;
    const digits = digitsOf(draft.text);
    // The user has typed the text of the new form already.
    if (digits === null) return plain;
    const shown = form === 'text' && decodeHex(digits);
    return shown ? { ...plain, ...shown, isMultiline: shown.text.includes('\n') } : null;
}

/**
 * Whether a draft replaces its original. The empty field of an original that is not shown means that original.
 * @param {Draft} draft
 * @param {Draft} first
 */
export function isEdited(draft, first) {
    if (draft.form === 'null' || first.form === 'null') return draft.form !== first.form;
    if (draft.size) return draft.text.trim() !== '';
    const hasOtherSchema = usesSchema(draft.form) && (!!draft.subject || draft.message !== first.message);
    return draft.text !== first.text || draft.form !== first.form || hasOtherSchema;
}

/**
 * What an edited draft does to the bytes that the user has not touched, if anything.
 * @param {'key' | 'value'} name
 * @param {Draft} draft
 */
export function warningOf(name, { form, size, loss }) {
    if (form === 'null') return undefined;
    if (size) return `The original ${name} of ${formatBytes(size)} is not shown. This text replaces all of it. Clear the field to keep it.`;
    return loss && `The ${name} loses bytes that you did not edit. ${loss} To keep them, choose Hex under Decode, and edit the bytes.`;
}

/** @param {string} digits */
const base64Of = digits => btoa(digits.replace(/../g, pair => String.fromCharCode(parseInt(pair, 16))));

/**
 * @param {Draft} draft
 * @param {string} what
 * @returns {import('./record.js').Bytes}
 */
export function bytesOf(draft, what) {
    if (draft.form === 'null') return null;
    if (draft.form !== 'hex') return storedText(draft);
    const digits = digitsOf(draft.text);
    if (digits === null) {
        throw new Error(`The ${what} needs two hex digits for each byte, such as 00 ff.`);
    }
    return { base64: base64Of(digits) };
}

/**
 * @param {'key' | 'value'} name
 * @param {Draft} draft
 */
export const membersOf = (name, draft) => ({
    [name]: bytesOf(draft, name),
    ...(isEncoded(draft.form) || (draft.form === 'text' && draft.isFormChosen)) && { [`${name}Format`]: draft.form },
    ...draft.window && draft.suffix && { [`${name}Suffix`]: base64Of(draft.suffix) },
    ...usesSchema(draft.form) && draft.message && { [`${name}Message`]: draft.message },
    ...usesSchema(draft.form) && (draft.subject ? { [`${name}Subject`]: draft.subject } : { [`${name}SchemaId`]: draft.schemaId }),
});
