import { Header, html, Notice, Pending, plural, route, setQuery, Status, useLayoutEffect, usePoll } from '../ui/index.js';
import { Activity } from './activity.js';
import { FirstSteps } from './start.js';

/** @import { OverviewReply } from './json.js' */

export function Overview() {
    /** @type {ReturnType<typeof usePoll<OverviewReply>>} */
    const poll = usePoll('overview');
    const summary = poll.data;
    const isEmpty = summary?.topics === 0;
    // The first steps create a topic. The address keeps them on the page after that.
    const isKept = route.query.has('start');
    useLayoutEffect(() => void (isEmpty && !isKept && setQuery({ start: true })), [isEmpty, isKept]);
    if (!summary) return html`<${Header} title="Overview" /><${Pending} poll=${poll} what="the overview" />`;
    const isStart = isEmpty || isKept;
    const facts = [
        html`${summary.problemCount === 0 ? 'Ready at' : 'At'} <code>${summary.bootstrap}</code>`,
        summary.brokers > 1 && plural(summary.brokers, 'broker'),
        plural(summary.topics, 'topic'),
        summary.groups > 0 && plural(summary.groups, 'group'),
        !isStart && summary.problemCount === 0 && html`<${Status} tone="good">No problems<//>`,
    ];
    return html`
        <${Header} title=${isStart ? 'First steps' : 'Overview'} facts=${facts}>
            ${!isEmpty && html`<a class="button" href=${isStart ? '#/' : '#/?start=true'}>${isStart ? 'Show the overview' : 'First steps'}</a>`}
        <//>
        <${Pending} poll=${poll} what="the overview" />
        ${summary.problemCount > 0 && html`<${Problems} summary=${summary} />`}
        ${isStart ? html`<${FirstSteps} hasTopics=${!isEmpty} />` : html`<${Activity} lag=${summary.lag} />`}`;
}

/** @param {{summary: OverviewReply}} props */
const Problems = ({ summary: { problems, problemCount } }) => html`
    <ul class="overview-problems" aria-label="Problems">
        ${problems.map(({ message, remedy, link }) => html`
            <li><${Notice} tone="wait"><p>${message}</p><p class="quiet">${remedy} <a href=${`#/${link}`} aria-label=${`Show: ${message}`}>Show</a></p><//></li>`)}
        ${problemCount > problems.length && html`<li class="quiet">and ${plural(problemCount - problems.length, 'more problem')}</li>`}
    </ul>`;
