import { Header, html, Pending, plural, route, session, setQuery, Status, useLayoutEffect, usePoll } from '../ui/index.js';
import { Activity } from './activity.js';
import { Flow } from './flow.js';
import { Problems } from './problems.js';
import { FirstSteps } from './start.js';

/** @import { OverviewReply } from './json.js' */

const MOST_PROBLEMS_PER_AREA = 20;

export function Overview() {
    const isExpanded = route.query.has('problems');
    /** @type {ReturnType<typeof usePoll<OverviewReply>>} */
    const poll = usePoll('overview', { limit: isExpanded && MOST_PROBLEMS_PER_AREA });
    const summary = poll.data;
    const isEmpty = summary?.topics === 0;
    // The first steps create a topic. The address keeps them on the page after that.
    const isKept = route.query.has('start');
    useLayoutEffect(() => void (isEmpty && !isKept && setQuery({ start: true })), [isEmpty, isKept]);
    if (!summary) return html`<${Header} title="Overview" /><${Pending} poll=${poll} what="the overview" />`;
    const isStart = isEmpty || isKept;
    const isHealthy = summary.problems.every(problem => problem.severity === 'hint');
    const brokers = plural(summary.registeredBrokers, 'broker');
    const facts = [
        html`${isHealthy ? 'Ready at' : 'At'} <code>${summary.bootstrap}</code>`,
        summary.brokers < summary.registeredBrokers ? `${summary.brokers} of ${brokers}` : summary.brokers > 1 && brokers,
        html`<a href="#/topics">${plural(summary.topics, 'topic')}</a>`,
        summary.groups > 0 && html`<a href="#/groups">${plural(summary.groups, 'group')}</a>`,
        !isStart && isHealthy && html`<${Status} tone="good">No problems${session.info?.authorizer && ', as far as you may see'}<//>`,
    ];
    return html`
        <${Header} title=${isStart ? 'First steps' : 'Overview'} facts=${facts}>
            ${!isEmpty && html`<a class="button" href=${isStart ? '#/' : '#/?start=true'}>${isStart ? 'Show the overview' : 'First steps'}</a>`}
        <//>
        <${Pending} poll=${poll} what="the overview" />
        ${summary.problemCount > 0 && html`
            <${Problems} summary=${summary} isExpanded=${isExpanded}
                onExpand=${(/** @type {boolean} */ problems) => setQuery({ problems })} />`}
        ${!isStart && html`<${Flow} problems=${summary.problems} />`}
        ${isStart ? html`<${FirstSteps} hasTopics=${!isEmpty} />` : html`<${Activity} lag=${summary.lag} hasGroups=${summary.groups > 0} />`}`;
}
