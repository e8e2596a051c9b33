import { lagOf } from '../groups/facts.js';
import { rateOf, recordsOf } from '../topics/facts.js';
import {
    Chart, Empty, formatCount, formatRate, formatWhen, html, Name, path, Pending, Section, Status, Table, usePoll, useRepeat, useState,
} from '../ui/index.js';
import { useSteadyOrder } from './order.js';

/** @import { Column } from '../ui/table.js' */
/** @import { ListedTopic, TopicListReply } from '../topics/json.js' */
/** @import { GroupListReply, ListedGroup as Group } from '../groups/json.js' */
/** @import { ThroughputReply } from './json.js' */

const ROWS = 10, CHART_MS = 300_000, SAMPLE_MS = 1000, SLOW_POLL_MS = 2500;

/** @type {Column<ListedTopic>[]} */
const topicColumns = [
    { title: 'Topic', cell: topic => html`<${Name} text=${topic.name} />` },
    { title: 'Records', width: 'min(110px, 25%)', number: true, cell: recordsOf },
    { title: 'Rate', width: 'min(80px, 19%)', number: true, cell: rateOf },
    { title: 'Newest', width: 'min(100px, 22%)', number: true, cell: topic => topic.changed ? formatWhen(topic.changed).slice(0, 10) : '' },
];

/** @type {Column<Group>[]} */
const groupColumns = [
    { title: 'Group', cell: group => html`<${Name} text=${group.id} />` },
    { title: 'Members', width: '80px', number: true, cell: group => formatCount(group.members) },
    { title: 'Lag', width: 'min(240px, 38%)', number: true, cell: describeLag },
];

/** @param {Group} group */
function describeLag(group) {
    if (group.lag === null) return '–';
    if (group.lag === 0) return html`<span class="quiet">${group.lagAccuracy === 'exact' ? 'up to date' : 'lag unknown'}</span>`;
    const words = `${lagOf(group)} behind`;
    return group.growing ? html`<${Status} tone="wait">${words}, growing<//>` : words;
}

/** @type {[time: number, value: number][]} The total lag while this tab has shown the overview. */
let lagSamples = [];

/** @param {{lag: number}} props */
export function Activity({ lag }) {
    /** @type {ReturnType<typeof usePoll<TopicListReply>>} */
    const topics = usePoll('topics', { sort: '-changed', limit: ROWS });
    /** @type {ReturnType<typeof usePoll<GroupListReply>>} */
    const groups = usePoll('groups', { sort: '-changed', limit: ROWS });
    const topicRows = useSteadyOrder(topics.data?.topics, topic => topic.name), groupRows = useSteadyOrder(groups.data?.groups, group => group.id);
    return html`
        <div class="columns">
            <${Section} title="Topics" actions=${html`<a href="#/topics">All topics</a>`}>
                <${Throughput} />
                <${Pending} poll=${topics} what="the topics" />
                ${topicRows && html`
                    <${Table} label="Topics" columns=${topicColumns} rows=${topicRows} rowKey=${(/** @type {ListedTopic} */ topic) => topic.name}
                        href=${(/** @type {ListedTopic} */ topic) => path`#/topics/${topic.name}`} />`}
            <//>
            <${Section} title="Groups" actions=${html`<a href="#/groups">All groups</a>`}>
                ${groupRows?.length !== 0 && html`<${Lag} lag=${lag} />`}
                <${Pending} poll=${groups} what="the groups" />
                ${groupRows && html`
                    <${Table} label="Groups" columns=${groupColumns} rows=${groupRows} rowKey=${(/** @type {Group} */ group) => group.id}
                        href=${(/** @type {Group} */ group) => path`#/groups/${group.id}`}
                        empty=${html`<${Empty} title="No groups" action=${html`<a class="button" href="#/connect">Connect a consumer</a>`}>A group appears when a consumer joins it.<//>`} />`}
            <//>
        </div>`;
}

function Throughput() {
    /** @type {{data?: ThroughputReply}} */
    const { data } = usePoll('overview/throughput', {}, { every: SLOW_POLL_MS });
    const points = data?.records.map((records, step) => [data.from + (step + 1) * data.stepMs, 1000 * records / data.stepMs]) ?? [];
    const label = data?.complete === false ? 'Records written to the busiest topics' : 'Records written';
    return html`<${Chart} label=${label} series=${[{ label: 'written', points }]} format=${formatRate} />`;
}

/** @param {{lag: number}} props */
function Lag({ lag }) {
    const [points, setPoints] = useState(lagSamples);
    useRepeat(async () => {
        const now = Date.now();
        setPoints(lagSamples = [...lagSamples.filter(([time]) => time > now - CHART_MS && time < now), [now, lag]]);
    }, [], SAMPLE_MS);
    return html`<${Chart} label="Records behind, all groups" series=${[{ label: 'behind', points }]} />`;
}
