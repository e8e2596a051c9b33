import {
    ActionDialog, Button, Empty, Field, formatCount, formatWhen, Header, html, may, Name, Notice, path, Pending, plural, route, setQuery,
    Status, useLayoutEffect, usePoll, useState,
} from '../ui/index.js';

/** @import { DeadLetterCause, DeadLetterList, DeadLetterTopic, RedrivePlan } from './json.js' */
/** @typedef {{topic: string, count: number, cause?: DeadLetterCause}} Choice */

const SHOWN_LETTERS = 8;

/** The two reasons of Kafka's brokers in fewer words. @param {{reason: string, deliveries: number}} cause */
const describe = ({ reason, deliveries }) => reason === 'Offset rejected by client.' ? 'rejected'
    : reason === 'Offset delivery count exceeded the threshold.' ? `delivered ${plural(deliveries, 'time')}` : reason || 'no reason given';

export function DeadLetters() {
    /** @type {ReturnType<typeof usePoll<DeadLetterList>>} */
    const poll = usePoll('dead-letters');
    const [choice, setChoice] = useState(/** @type {Choice | null} */ (null));
    const [outcome, setOutcome] = useState(/** @type {RedrivePlan | null} */ (null));
    const { topics = [], missing = [] } = poll.data ?? {};
    const waiting = topics.reduce((sum, topic) => sum + topic.waiting, 0);
    const linked = topics.find(({ topic }) => topic === route.query.get('send'));
    useLayoutEffect(() => {
        if (!linked) return;
        setQuery({ send: null });
        if (linked.waiting > 0) setChoice({ topic: linked.topic, count: linked.waiting });
    }, [linked]);
    return html`
        <${Header} title="Dead letters" facts=${[topics.length > 0 && `${formatCount(waiting)} in ${plural(topics.length, 'topic')}`]} />
        <${Pending} poll=${poll} what="the dead letters" />
        ${missing.map(sentence => html`<${Notice} tone="wait">${sentence}<//>`)}
        ${outcome && html`
            <${Notice} tone=${outcome.left.length > 0 ? 'wait' : 'good'}>
                Sent ${plural(outcome.count, 'record')} back.${outcome.left.slice(0, 3).map(left => ` Left ${formatCount(left.count)}: ${left.reason.replace(/\.$/, '')}.`)}
            <//>`}
        ${poll.data && topics.length === 0 && html`
            <${Empty} title="No dead-letter topics">
                A share group writes the records that it gives up to the topic in its setting <code>errors.deadletterqueue.topic.name</code>.
                ${' '}That topic needs <code>errors.deadletterqueue.group.enable=true</code>.
            <//>`}
        ${topics.toSorted((a, b) => Math.sign(b.waiting) - Math.sign(a.waiting)).map(topic => html`<${Card} key=${topic.topic} topic=${topic} onChoose=${setChoice} />`)}
        ${choice && html`<${SendBack} choice=${choice} onClose=${() => setChoice(null)} onDone=${setOutcome} />`}`;
}

/** @param {{topic: DeadLetterTopic, onChoose: (choice: Choice) => void}} props */
const Card = ({ topic: { topic, waiting, sentBack, complete, causes }, onChoose }) => html`
    <section class="card" aria-label=${topic}>
        <div class="toolbar">
            <h2 class="deadletters-name"><${Name} text=${topic} href=${path`#/topics/${topic}`} /></h2>
            ${waiting > 0 && may('writeRecords') && html`<${Button} onClick=${() => onChoose({ topic, count: waiting })}>Send back ${formatCount(waiting)}…<//>`}
        </div>
        <p class="facts">
            <span><${Status} tone=${waiting > 0 ? 'wait' : complete ? 'good' : 'quiet'}>${!complete && 'at least '}${plural(waiting, 'dead letter')}<//></span>
            ${sentBack > 0 && html`<span>${formatCount(sentBack)} sent back</span>`}
        </p>
        ${causes.length > 0 && html`
            <table class="deadletters-table">
                <thead><tr><th class="number">Count</th><th>Cause</th><th>From topic</th><th>Group</th><th class="deadletters-time">Newest</th><th><span class="unseen">Action</span></th></tr></thead>
                <tbody>${causes.map(cause => html`
                    <tr>
                        <td class="number">${formatCount(cause.count)}</td>
                        <td>${describe(cause)}</td>
                        <td><${Name} text=${cause.source} href=${path`#/topics/${cause.source}`} /></td>
                        <td>${cause.group && html`<${Name} text=${cause.group} href=${path`#/groups/${cause.group}`} />`}</td>
                        <td class="deadletters-time">${formatWhen(cause.newest)}</td>
                        <td class="number">${causes.length > 1 && may('writeRecords') && html`
                            <${Button} aria-label=${`Send these back: ${describe(cause)}, ${cause.source}, ${cause.group}`}
                                onClick=${() => onChoose({ topic, count: cause.count, cause })}>Send…<//>`}</td>
                    </tr>`)}
                </tbody>
            </table>`}
    </section>`;

/** @param {{choice: Choice, onClose: () => void, onDone: (outcome: RedrivePlan) => void}} props */
function SendBack({ choice: { topic, count, cause }, onClose, onDone }) {
    // The limit keeps dead letters that arrive after the preview from making the run larger.
    const [limit, setLimit] = useState(String(count));
    const body = { ...cause && { source: cause.source, group: cause.group, reason: cause.reason }, limit: limit || undefined };
    const details = (/** @type {RedrivePlan} */ { letters, count: sent, left }) => {
        const others = left.reduce((sum, each) => sum + each.count, sent) - Math.min(letters.length, SHOWN_LETTERS);
        return letters.length > 0 && html`
            <table aria-label="Dead letters">
                <thead><tr><th>Dead letter</th><th>Goes to</th><th class="number">Was offset</th><th>Cause</th></tr></thead>
                <tbody>${letters.slice(0, SHOWN_LETTERS).map(letter => html`
                    <tr>
                        <td><a href=${path`#/topics/${topic}/${letter.partition}/${letter.offset}`}>${letter.partition}@${letter.offset}</a></td>
                        <td>${letter.problem ? html`<${Status} tone="bad">${letter.problem}<//>` : `${letter.source} ${letter.sourcePartition}`}</td>
                        <td class="number">${formatCount(letter.sourceOffset)}</td>
                        <td>${describe(letter)}</td>
                    </tr>`)}
                </tbody>
            </table>
            ${others > 0 && html`<small>and ${formatCount(others)} more</small>`}`;
    };
    return html`
        <${ActionDialog} danger title="Send dead letters back" verb="Send back" onClose=${onClose} onDone=${onDone} details=${details}
            request=${{ method: 'POST', path: path`dead-letters/${topic}/redrive`, body }}>
            <${Field} inline label="At most" inputmode="numeric" size="10" value=${limit} onChange=${setLimit} />
        <//>`;
}
