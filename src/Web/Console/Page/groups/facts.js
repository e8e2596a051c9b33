import { formatClock, formatCount, html, Name, path, Status } from '../ui/index.js';

/** @import { ListedGroup, ListedMember } from './json.js' */

export const UNKNOWN = html`<span class="quiet">–</span>`;

/** @param {number | null} count */
export const countOf = count => count === null ? UNKNOWN : formatCount(count);

const LAG_PREFIXES = { exact: '', 'at-least': 'at least ', about: 'about ' };

/** @param {Pick<ListedGroup, 'lag' | 'lagAccuracy'>} group */
export const lagOf = ({ lag, lagAccuracy }) => lag === null ? UNKNOWN : LAG_PREFIXES[lagAccuracy] + formatCount(lag);

/** The state in plain words. Its title is Kafka's name. @param {string} state */
export function stateOf(state) {
    const [tone, text] = { Stable: ['good', 'stable'], Empty: ['quiet', 'no members'], NotReady: ['wait', 'not ready'] }[state] ?? ['wait', 'rebalancing'];
    return html`<span title=${state}><${Status} tone=${tone}>${text}<//></span>`;
}

/** @param {number} milliseconds */
function roughly(milliseconds) {
    const seconds = Math.max(0, Math.round(milliseconds / 1000));
    return seconds < 120 ? `${seconds} s` : seconds < 7200 ? `${Math.floor(seconds / 60)} min` : `${Math.floor(seconds / 3600)} h`;
}

/** @param {number | null} time @param {number} now */
export const ago = (time, now) => time === null ? UNKNOWN : now - time < 1000 ? 'now' : `${roughly(now - time)} ago`;

/** @param {ListedMember} member */
export const nameOf = member => member.instanceId ?? (member.clientId || member.id);

/** A member with what tells it from others of the same name. @param {ListedMember} member */
export const clientOf = member => html`
    <span class="groups-client">
        <${Name} text=${nameOf(member)} href=${member.client ? path`#/clients/${member.client}` : undefined} />
        <span class="quiet">${member.port === null ? member.host : `:${member.port}`}</span>
    </span>`;

/** @param {ListedMember} member @param {number} now */
export function statusOf(member, now) {
    const until = member.blockedUntil === null ? '' : `, blocked until ${formatClock(member.blockedUntil)}`;
    const [tone, text] = {
        reading: ['good', member.waitsForRecords ? 'waits for records' : member.lastFetch === null ? 'sends heartbeats' : 'reads'],
        idle: ['quiet', 'holds nothing'],
        'not-fetching': ['wait', `heartbeats, but no fetch for ${roughly(now - (member.lastFetch ?? now))}`],
        stalled: ['wait', 'no progress'],
        rebalancing: ['wait', 'rebalancing'],
        silent: ['bad', `silent${until}`],
        disconnected: ['bad', `disconnected${until}`],
        away: ['wait', `away${until}`],
    }[member.status];
    return html`<span title=${member.note}><${Status} tone=${tone}>${text}<//></span>`;
}
