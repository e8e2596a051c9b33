import { html, Name, Notice, path, Section, Table, useOrderUnderPointer } from '../ui/index.js';
import { ago } from './facts.js';

/** @import { FormerMember, GroupReply, StuckRecord } from './json.js' */
/** @template Row @typedef {import('../ui/table.js').Column<Row>} Column */

/** @type {Record<string, string>} */
const CAUSES = {
    left: 'left the group',
    closed: 'left the group',
    'poll-timeout': 'exceeded max.poll.interval.ms',
    late: 'missed a rebalance',
    expired: 'its heartbeats stopped',
    disconnected: 'ended without leaving, and was replaced',
    replaced: 'another member took its instance id',
};

const TONES = { outage: 'bad', warning: 'wait', hint: undefined };

/** @param {StuckRecord} record */
const keyOf = ({ topic, partition }) => `${topic} ${partition}`;

/** The records are equals, because only the consumer's log tells which of them it fails on. @param {{group: string, records: StuckRecord[]}} props */
function StuckRecords({ group, records }) {
    const { ordered, listeners } = useOrderUnderPointer(records, keyOf);
    return html`
        <ul class="groups-stuck" aria-label="Records that the group does not get past" ...${listeners}>
            ${ordered.map(record => {
                const { topic, partition, offset, action } = record;
                return html`
                    <li key=${keyOf(record)}>
                        <a href=${path`#/topics/${topic}/${partition}/${offset}?group=${group}`}>${topic} ${partition}@${offset}</a>
                        ${action && html`<a class="button" href=${`#/${action.link}`}>${action.label}</a>`}
                    </li>`;
            })}
        </ul>`;
}

/** The group's problem, with the records that it does not get past. @param {{group: GroupReply}} props */
export function Finding({ group: { id, problem, stuckAt } }) {
    if (!problem) return null;
    const { action } = problem;
    return html`
        <${Notice} tone=${TONES[problem.severity]}>
            <p>${problem.message}</p>
            <p>${problem.remedy}</p>
            ${stuckAt.length > 0
                ? html`<${StuckRecords} group=${id} records=${stuckAt} />`
                : action && html`<a class="button" href=${`#/${action.link}`}>${action.label}</a>`}
        <//>`;
}

/** @param {{group: GroupReply}} props */
export function Departures({ group: { departures, now } }) {
    if (departures.length === 0) return null;
    /** @type {Column<FormerMember>[]} */
    const columns = [
        { title: 'Client', width: '2fr', cell: member => html`<${Name} text=${member.clientId} />` },
        { title: 'Joined', width: '120px', number: true, optional: true, cell: member => ago(member.joined, now) },
        { title: 'Left', width: '110px', number: true, cell: member => ago(member.left, now) },
        { title: 'Cause', width: '3fr', cell: member => CAUSES[member.cause] ?? member.cause },
    ];
    return html`
        <${Section} title="Recent departures">
            <${Table} label="Recent departures" maxRows=${4} columns=${columns} rows=${departures}
                rowKey=${(/** @type {FormerMember} */ member) => String(departures.indexOf(member))} />
        <//>`;
}
