import { useState } from 'preact/hooks';
import { formatCount } from './format.js';
import { html } from './html.js';
import { formatClock } from './time.js';

/** @typedef {{label: string, points: [time: number, value: number][]}} Series Points are in the order of time. */
/** @typedef {{from: number, to: number, pointer: number | null, setPointer: (share: number | null) => void}} Axis */

/**
 * Up to three lines over time, from zero. The legend has the latest values, or those under the pointer.
 * Charts with the same `axis` share their times and their pointer, and have a legend only for the pointer.
 * @param {{label: string, series: Series[], format?: (value: number) => string, height?: number, axis?: Axis, hasTimes?: boolean}} props
 */
export function Chart({ label, series, format = formatCount, height = 72, axis, hasTimes = true }) {
    const [ownPointer, setOwnPointer] = useState(/** @type {number | null} */ (null));
    const lines = series.filter(line => line.points.length > 0);
    const { from, to, pointer, setPointer } = axis ?? {
        from: Math.min(...lines.map(line => line.points[0][0])),
        to: Math.max(...lines.map(line => line.points[line.points.length - 1][0])),
        pointer: ownPointer,
        setPointer: setOwnPointer,
    };
    const peak = lines.reduce((all, line) => line.points.reduce((most, point) => Math.max(most, point[1]), all), 0);
    const unit = 10 ** Math.floor(Math.log10(peak || 1));
    const ceiling = ([1, 2, 3, 4, 5, 6, 8].find(factor => factor * unit >= peak) ?? 10) * unit;
    const x = (/** @type {number} */ time) => (100 * (time - from) / (to - from || 1)).toFixed(2);
    const time = pointer === null ? to : from + pointer * (to - from);
    const nearest = (/** @type {Series} */ line) => line.points.reduce((best, point) => Math.abs(point[0] - time) < Math.abs(best[0] - time) ? point : best);
    const hasLegend = (/** @type {Series} */ line) => !axis || (pointer !== null && time >= line.points[0][0]);
    const onPointerMove = (/** @type {PointerEvent & {currentTarget: Element}} */ event) => {
        const box = event.currentTarget.getBoundingClientRect();
        setPointer((event.clientX - box.left) / box.width);
    };
    return html`
        <figure class="chart">
            <figcaption>
                <strong>${label}</strong>
                ${lines.map((line, index) => hasLegend(line) && html`
                    <span class="legend line-${index}">${series.length > 1 && `${line.label} `}${format(nearest(line)[1])}</span>`)}
                <small>${pointer === null || !(to > from) ? `scale 0 to ${format(ceiling)}` : `at ${formatClock(Math.round(time))}`}</small>
            </figcaption>
            <svg role="img" aria-label=${`${label}: at most ${format(peak)}`} viewBox="0 0 100 100" preserveAspectRatio="none" height=${height}
                onPointerMove=${onPointerMove} onPointerLeave=${() => setPointer(null)}>
                <path class="rule" d="M0 0H100M0 50H100M0 100H100${pointer === null ? '' : `M${100 * pointer} 0V100`}" />
                ${lines.map(({ points }, index) => {
                    const line = points.map(([at, value]) => `${x(at)} ${(100 - 100 * value / ceiling).toFixed(2)}`).join('L');
                    return html`
                        ${index === 0 && html`<path class="area" d="M${line}V100H${x(points[0][0])}" />`}
                        <path class="line-${index}" d="M${line}" />`;
                })}
            </svg>
            ${hasTimes && html`
                <div class="axis">${to > from ? html`<small>${formatClock(from)}</small><small>${formatClock(to)}</small>` : html`<small>No history yet</small>`}</div>`}
        </figure>`;
}
