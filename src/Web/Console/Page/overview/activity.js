import { Chart, formatRate, html, Section, usePoll, useRepeat, useState } from '../ui/index.js';

/** @import { ThroughputReply } from './json.js' */

const CHART_MS = 300_000, POLL_MS = 2500, HEIGHT = 44;

/** @type {[time: number, value: number][]} The total lag while this tab has shown the overview, by the broker's clock. */
let lagSamples = [];

/**
 * Writes and lag on one time axis. The flow has the current figures, so these charts state one only under the pointer.
 * @param {{lag: number, hasGroups: boolean}} props
 */
export function Activity({ lag, hasGroups }) {
    /** @type {{data?: ThroughputReply}} */
    const { data } = usePoll('overview/throughput', {}, { every: POLL_MS });
    const [behind, setBehind] = useState(lagSamples);
    const [pointer, setPointer] = useState(/** @type {number | null} */ (null));
    const written = data?.records.map((records, step) => [data.from + (step + 1) * data.stepMs, 1000 * records / data.stepMs]) ?? [];
    const from = written.at(0)?.[0] ?? 0, to = written.at(-1)?.[0] ?? 0;
    useRepeat(data ? async () => {
        lagSamples = [...lagSamples.filter(([time]) => time > to - CHART_MS && time < to), [to, lag]];
        setBehind(lagSamples);
    } : null, [to], 0);
    const axis = { from, to, pointer, setPointer };
    const label = data?.complete === false ? 'Records written to the busiest topics' : 'Records written';
    return html`
        <${Section} title="Last 5 minutes">
            <div class="overview-history">
                <${Chart} label=${label} series=${[{ label: 'written', points: written }]} format=${formatRate}
                    axis=${axis} height=${HEIGHT} hasTimes=${!hasGroups} />
                ${hasGroups && html`
                    <${Chart} label="Total lag, while this page is open" axis=${axis} height=${HEIGHT}
                        series=${[{ label: 'behind', points: behind.filter(([time]) => time >= from && time <= to) }]} />`}
            </div>
        <//>`;
}
