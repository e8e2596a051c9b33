import {
    Button, Empty, Field, Filter, formatCount, formatWhen, Header, html, Name, path, Pending, plural, route, setQuery, setSetting, setting, Table, useCommands, usePoll,
    useRef, useWindow,
} from '../ui/index.js';
import { CreateDialog } from './dialogs.js';
import { Missing, rateOf, Readers, recordsOf, sizeOf, troubleOf } from './facts.js';

/** @import { ListedTopic, TopicListReply } from './json.js' */

/** The stars travel in the address of each request. */
const MOST_STARS = 50;

const stars = () => setting('stars', /** @type {string[]} */ ([]));

/** @param {string} name */
const toggleStar = name => setSetting('stars', stars().includes(name) ? stars().filter(other => other !== name) : [name, ...stars()].slice(0, MOST_STARS));

/** @type {import('../ui/table.js').Column<ListedTopic>[]} */
const columns = [
    {
        title: 'Topic', width: '4fr', sort: 'name', cell: topic => html`
            <span class="topics-name">
                <button type="button" class="plain topics-star" tabindex="-1" aria-label="Star" title="Keep on top. Key: s" aria-pressed=${stars().includes(topic.name)}
                    onClick=${() => toggleStar(topic.name)}>${stars().includes(topic.name) ? '★' : '☆'}</button>
                <${Name} text=${topic.name} />${topic.internal && html`<span class="tag">internal</span>`}${troubleOf(topic)}
            </span>`,
    },
    { title: 'Partitions', width: '90px', number: true, optional: true, sort: 'partitions', cell: topic => formatCount(topic.partitions) },
    { title: 'Records', width: 'min(150px, 30%)', number: true, sort: 'records', cell: recordsOf },
    { title: 'Size', width: '80px', number: true, optional: true, sort: 'size', cell: sizeOf },
    { title: 'Rate', width: 'min(96px, 22%)', number: true, sort: 'rate', cell: rateOf },
    { title: 'Newest', width: '1fr', number: true, optional: true, sort: 'changed', cell: ({ changed }) => changed && html`<span class="quiet">${formatWhen(changed).split(' ')[0]}</span>` },
    {
        title: 'Read by', width: '3fr', optional: true, sort: 'lag',
        cell: topic => html`<${Readers} topic=${topic} most=${2} tabindex=${-1} />`,
    },
];

export function Topics() {
    const q = route.query.get('q') ?? '', sort = route.query.get('sort') ?? 'name';
    const internal = setting('internal', false), view = `${sort} ${internal} ${q}`;
    const { query, onRange } = useWindow('Topics', view);
    const poll = usePoll('topics', { q, sort: sort !== 'name' && sort, internal, starred: stars().join(','), ...query });
    const data = /** @type {TopicListReply | undefined} */ (poll.data);
    const cursor = useRef('');
    useCommands([{ key: 's', label: 'Star the topic', run: () => data?.topics.some(topic => topic.name === cursor.current) && toggleStar(cursor.current) }]);

    // Until the broker answers, the old rows that still match stand in, so that Enter never opens a topic that the filter excludes.
    const words = q.toLowerCase().split(' ');
    const rows = data?.topics.filter(topic => !poll.loading || words.every(word => topic.name.toLowerCase().includes(word))) ?? [];
    const isNarrowed = rows.length !== data?.topics.length;
    const create = data?.mayCreate && html`<${Button} write kind="primary" shortcut="n" onClick=${() => setQuery({ new: true })}>New topic<//>`;
    return html`
        <${Header} title="Topics" facts=${data ? [
            data.total === data.unfiltered ? plural(data.total, 'topic') : `${formatCount(data.total)} of ${plural(data.unfiltered, 'topic')}`,
            data.hiddenInternal > 0 && `${plural(data.hiddenInternal, 'internal one')} hidden`,
        ] : []}>${create}<//>
        <div class="toolbar">
            <${Filter} value=${q} placeholder="Filter by name" onChange=${(/** @type {string} */ q) => setQuery({ q })} />
            <${Field} label="Internal topics" value=${internal} onChange=${(/** @type {boolean} */ shown) => setSetting('internal', shown)} />
        </div>
        <${Pending} poll=${poll} what="the topics" />
        <${Missing} missing=${data?.missing} />
        ${data && html`
            <${Table} main label="Topics" columns=${columns} rows=${rows} reset=${view} onRange=${onRange}
                offset=${isNarrowed ? 0 : data.offset} count=${isNarrowed ? Math.max(1, rows.length) : data.total}
                sort=${sort} onSort=${(/** @type {string} */ next) => setQuery({ sort: next === 'lag' && sort !== '-lag' ? '-lag' : next === '-lag' ? null : next })}
                rowKey=${(/** @type {ListedTopic} */ topic) => topic.name} href=${(/** @type {ListedTopic} */ topic) => path`#/topics/${topic.name}`}
                onSelect=${(/** @type {ListedTopic} */ topic) => cursor.current = topic.name}
                empty=${q ? html`<${Empty} title="No topic matches" action=${html`<${Button} onClick=${() => setQuery({ q: null })}>Clear the filter<//>`}>A name must contain each word of the filter.<//>`
                    : html`<${Empty} title="No topics yet" action=${html`<a class="button" href="#/connect">Connect a client</a>`}>Topics appear here when you or a client create them.<//>`} />`}
        ${route.query.has('new') && html`<${CreateDialog} name=${data?.total === 0 ? q.trim() : ''} onClose=${() => setQuery({ new: null })} />`}`;
}
