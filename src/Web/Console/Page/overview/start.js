import { Arrivals } from '../connect/arrivals.js';
import { Examples, useAccess } from '../connect/examples.js';
import { forOneRecord } from '../records/words.js';
import {
    Button, Field, formatTime, html, ignoreHeldEnter, ignoreSecondClick, InlineError, may, mayWrite, path, refresh, route, Section, send,
    setQuery, Status, usePoll, useState,
} from '../ui/index.js';

/** @import { RecordPage, SendReply as Sent } from '../records/json.js' */

const SHOWN_RECORDS = 5;

/** @param {{hasTopics: boolean}} props */
export function FirstSteps({ hasTopics }) {
    const typed = route.query.get('topic') ?? '';
    const topic = typed || 'first';
    const access = useAccess(topic);
    return html`
        <div class="connect-layout">
            <div class="stack">
                <${Section} title="1. Send a record"><${SendForm} typed=${typed} topic=${topic} /><//>
                <${Section} title="2. Connect your code"><${Examples} poll=${access} /><//>
            </div>
            <div class="stack">
                <${Section} title="3. See your client"><${Arrivals} /><//>
                <${Newest} topic=${hasTopics ? topic : null} />
            </div>
        </div>`;
}

/** @param {{typed: string, topic: string}} props */
function SendForm({ typed, topic }) {
    const [value, setValue] = useState('hello');
    const [outcome, setOutcome] = useState(/** @type {{sent?: Sent, error?: Error, isSending?: boolean}} */ ({}));
    if (!mayWrite()) return html`<p class="quiet">This console is read-only. The programs below send a record.</p>`;
    if (!may('writeRecords')) return html`<p class="quiet">Sending a record needs the right Write on a topic.</p>`;
    const submit = async (/** @type {Event} */ event) => {
        event.preventDefault();
        if (outcome.isSending) return;
        setOutcome({ isSending: true });
        const request = { method: 'POST', path: path`topics/${topic}/records`, query: { create: true }, body: { value } };
        setOutcome(await send(request).then(sent => ({ sent }), error => ({ error })));
        refresh();
    };
    const { sent, error, isSending } = outcome, record = sent?.records?.[0];
    return html`
        <form class="toolbar" onSubmit=${submit} onKeyDown=${ignoreHeldEnter}>
            <${Field} inline mono label="Value" value=${value} onChange=${setValue} />
            <${Field} inline label="Topic" size="14" placeholder="first" value=${typed} onChange=${(/** @type {string} */ topic) => setQuery({ topic })} />
            <${Button} type="submit" kind="primary" onClickCapture=${ignoreSecondClick}>Send<//>
            <span role="status">${sent && record
                ? html`<${Status} tone="good">Stored at <a href=${path`#/topics/${sent.topic}/${record.partition}/${record.offset}`}>offset ${record.offset}</a><//>`
                : html`<small>${isSending ? 'Waiting for the broker…' : 'This creates a missing topic.'}</small>`}</span>
        </form>
        <${InlineError} error=${error && { ...error, message: forOneRecord(error.message) }} />`;
}

/** The last records of the topic, once it has any. @param {{topic: string | null}} props */
function Newest({ topic }) {
    /** @type {ReturnType<typeof usePoll<RecordPage>>} */
    const { data } = usePoll(topic && path`topics/${topic}/records`, { limit: SHOWN_RECORDS, committed: true, maxMs: 500 });
    return topic && data && data.records.length > 0 && html`
        <${Section} title="Newest records" actions=${html`<a href=${path`#/topics/${topic}`}>Open the topic</a>`}>
            <ul class="overview-records">
                ${data.records.map(({ partition, offset, timestamp, value }) => html`
                    <li key=${`${partition}:${offset}`}>
                        <a class="mono" href=${path`#/topics/${topic}/${partition}/${offset}`}>${formatTime(timestamp)}</a>
                        ${value?.size ? html`<code>${value.text}</code>` : html`<span class="quiet">${value ? 'empty' : 'no value'}</span>`}
                    </li>`)}
            </ul>
        <//>`;
}
