import { setting } from './settings.js';

const MINUTE = 60_000, DAY = 86_400_000;
const UNIT_MS = /** @type {Record<string, number>} */ ({ ms: 1, s: 1000, m: MINUTE, h: 60 * MINUTE, d: DAY });
const LAST_TIME = 253_402_200_000_000;

export const browserZone = Intl.DateTimeFormat().resolvedOptions().timeZone ?? 'UTC';

/** @type {Map<string, Intl.DateTimeFormat | null>} */
const formats = new Map();

/** @param {string} timeZone */
function offsetFormat(timeZone) {
    if (!formats.has(timeZone)) {
        try {
            formats.set(timeZone, new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' }));
        } catch {
            formats.set(timeZone, null);
        }
    }
    return formats.get(timeZone);
}

/** The IANA name of the zone in which the whole page shows times. */
export const zone = () => [setting('zone', ''), browserZone].find(name => name && offsetFormat(name)) ?? 'UTC';

/**
 * The zone's offset at a time, such as `+02:00`.
 * @param {number} time Milliseconds since 1970, as everywhere in this module.
 */
export const formatOffset = time => /[+-]\d\d:\d\d/.exec(offsetFormat(zone())?.format(time) ?? '')?.[0] ?? '+00:00';

/** @param {string} offset */
const offsetMs = offset => (offset[0] === '-' ? -MINUTE : MINUTE) * (Number(offset.slice(1, 3)) * 60 + Number(offset.slice(-2)));

/**
 * `2026-10-25T02:30:00.000+02:00`, for addresses and the API. A time beyond the year 9999 stays a number.
 * @param {number | string} time
 */
export function formatIso(time) {
    if (typeof time !== 'number' || !(Math.abs(time) < LAST_TIME) || time < -1e13) return String(time);
    const offset = formatOffset(time);
    return new Date(time + offsetMs(offset)).toISOString().replace('Z', offset);
}

/**
 * @param {number | string} time
 * @param {number} start
 * @param {number} end
 */
function part(time, start, end) {
    const iso = formatIso(time);
    return iso[10] === 'T' ? iso.slice(start, end).replace('T', ' ') : iso;
}

/** `14:02:29.174` @param {number | string} time */
export const formatTime = time => part(time, 11, 23);

/** `14:02:29` @param {number | string} time */
export const formatClock = time => part(time, 11, 19);

/** `2026-10-25` @param {number | string} time */
export const formatDate = time => part(time, 0, 10);

/** `2026-10-25 14:02:29.174` @param {number | string} time */
export const formatDateTime = time => part(time, 0, 23);

/** `14:02:29` today, else with the date. @param {number | string} time */
export const formatWhen = time => part(time, formatDate(time) === formatDate(Date.now()) ? 11 : 0, 19);

/**
 * Reads `2026-10-25 02:30:00.000+02:00`. The date, the time, its seconds and the offset (the page's zone) are optional.
 * @param {string} text
 * @param {number} [day] A time on the day that a text without a date means.
 * @returns {number[]} Two times in the hour that the clocks repeat. None in the hour that they skip, and for invalid text.
 */
export function parseTime(text, day = Date.now()) {
    const match = /^(\d{4}-\d\d-\d\d)?[T ]*(?:(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?)? *(Z|[+-]\d\d:?\d\d)?$/i.exec(text.trim());
    if (!match?.[1] && !match?.[2]) return [];
    const [, date = formatDate(day), hour = '0', minute = '00', second = '00', fraction = '', offset] = match;
    const iso = `${date}T${hour.padStart(2, '0')}:${minute}:${second}.${fraction.padEnd(3, '0').slice(0, 3)}Z`;
    const wall = Date.parse(iso);
    if (Number.isNaN(wall) || new Date(wall).toISOString() !== iso) return [];
    if (offset) return [offset.length === 1 ? wall : wall - offsetMs(offset)];
    const offsets = new Set([formatOffset(wall - DAY), formatOffset(wall + DAY)]);
    return [...offsets].flatMap(candidate => formatOffset(wall - offsetMs(candidate)) === candidate ? wall - offsetMs(candidate) : []);
}

/**
 * Reads what `parseTime` does, milliseconds since 1970, and a distance from now. `2h` and `-2h` are in the past, as in `TimeText.cs`.
 * @param {string} text
 * @param {number} [day]
 */
export function parseAnyTime(text, day) {
    const [, sign, number, unit] = /^@?([+-]?)(\d*\.?\d+)(ms|[smhd])?$/.exec(text.trim()) ?? [];
    if (!number) return parseTime(text, day);
    const direction = sign === '+' ? 1 : -1;
    const time = unit ? Date.now() + direction * Math.round(Number(number) * UNIT_MS[unit]) : Number(sign + number);
    return Number.isInteger(time) && time >= 0 && time < LAST_TIME ? [time] : [];
}
