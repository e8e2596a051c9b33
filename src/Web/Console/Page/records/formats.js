import { route, setQuery, setSetting, setting } from '../ui/index.js';

/** @typedef {{keyFormat: string, valueFormat: string}} Formats The choices; empty for automatic. */

/** The formats whose text is one number or UUID. */
export const SCALAR_FORMATS = [
    { value: 'short', label: 'Short' }, { value: 'int', label: 'Integer' }, { value: 'long', label: 'Long' },
    { value: 'float', label: 'Float' }, { value: 'double', label: 'Double' }, { value: 'uuid', label: 'Binary UUID' },
];

/** The formats of PayloadFormat.cs. */
export const FORMATS = [
    { value: 'text', label: 'Text' }, { value: 'hex', label: 'Hex' }, { value: 'schema', label: 'Schema' },
    { value: 'avro-json', label: 'Avro JSON' }, { value: 'unprefixed', label: 'Schema, no prefix' },
    { value: 'connect', label: 'Connect' }, ...SCALAR_FORMATS,
];

/**
 * The formats in the address, or else those that the browser remembers for the topic.
 * @param {string} topic
 * @returns {Formats}
 */
export function formatsOf(topic) {
    const chosen = (/** @type {string} */ name) => route.query.get(name) ?? setting(`${name}.${topic}`, '');
    return { keyFormat: chosen('keyFormat'), valueFormat: chosen('valueFormat') };
}

/**
 * @param {string} topic
 * @param {Formats} formats
 */
export function chooseFormats(topic, formats) {
    for (const [name, format] of Object.entries(formats)) setSetting(`${name}.${topic}`, format);
    setQuery(formats);
}
