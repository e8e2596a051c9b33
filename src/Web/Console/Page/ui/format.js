const grouped = new Intl.NumberFormat('en', { maximumFractionDigits: 0 });

/** `48,211`. A string keeps all its digits. @param {number | string | bigint} value */
export const formatCount = value => grouped.format(/** @type {number} */ (value));

/**
 * `1 record`, `2 records`
 * @param {number | string} count
 * @param {string} one
 */
export const plural = (count, one, many = `${one}s`) => `${formatCount(count)} ${Number(count) === 1 ? one : many}`;

/** One decimal below 10. @param {number} value */
const short = value => Math.abs(value) < 10 ? String(Math.round(value * 10) / 10) : formatCount(value);

/** `120/s` @param {number} perSecond */
export const formatRate = perSecond => `${short(perSecond)}/s`;

/** `61 MB`, in powers of 1,024. @param {number | string} bytes */
export function formatBytes(bytes) {
    let value = Number(bytes), unit = 0;
    for (; value >= 999.5 && unit < 6; unit++) value /= 1024;
    return `${short(value)} ${['B', 'KB', 'MB', 'GB', 'TB', 'PB', 'EB'][unit]}`;
}

/** `340 ms`, `4.2 s`, `3 min`, `7 days` @param {number | string} milliseconds */
export function formatDuration(milliseconds) {
    const seconds = Math.max(0, Number(milliseconds)) / 1000;
    if (seconds < 0.9995) return `${Math.round(seconds * 1000)} ms`;
    if (seconds < 120) return `${short(seconds)} s`;
    if (seconds < 3600) return `${short(seconds / 60)} min`;
    if (seconds < 86_400) return `${short(seconds / 3600)} h`;
    const days = short(seconds / 86_400);
    return `${days} ${days === '1' ? 'day' : 'days'}`;
}
