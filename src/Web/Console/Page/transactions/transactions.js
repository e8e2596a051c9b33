import {
    ActionDialog, Button, Empty, formatCount, formatDuration, formatWhen, Header, html, Name, Notice, path, Pending, plural, Status,
    useLayoutEffect, usePoll, useRef, useState,
} from '../ui/index.js';

/** @import { AbortRequest, ListedTransaction, TransactionListReply, TransactionPartition } from './json.js' */

const SHOWN_PARTITIONS = 8, MOST_CARDS = 200;

/** @param {ListedTransaction} transaction @returns {AbortRequest} */
const abortRequest = ({ started }) => ({ started });

/**
 * A busy producer's card leaves the list between two transactions, and returns at its end.
 * So while the user points into the list, each id keeps its place, also if its transaction has ended.
 * @param {ListedTransaction[]} transactions
 */
function useCardsUnderPointer(transactions) {
    const [isPointed, setPointed] = useState(false);
    const shown = useRef(/** @type {ListedTransaction[]} */ ([]));
    const kept = isPointed ? shown.current : [];
    shown.current = [...new Map([...kept, ...transactions].map(each => [each.id, each])).values()].slice(0, MOST_CARDS);
    return { cards: shown.current, listeners: { onPointerMove: () => setPointed(true), onPointerLeave: () => setPointed(false) } };
}

export function Transactions() {
    /** @type {ReturnType<typeof usePoll<TransactionListReply>>} */
    const poll = usePoll('transactions');
    const [aborting, setAborting] = useState(/** @type {ListedTransaction | null} */ (null));
    const [aborted, setAborted] = useState(/** @type {ListedTransaction | null} */ (null));
    const { transactions = [], total = 0, missing = [], restricted } = poll.data ?? {};
    const { cards, listeners } = useCardsUnderPointer(transactions);
    const hasSuccessor = transactions.some(({ id, started }) => id === aborted?.id && started !== aborted.started);
    useLayoutEffect(() => void (hasSuccessor && setAborted(null)), [hasSuccessor]);
    return html`
        <${Header} title="Transactions" facts=${[total > 0 && `${formatCount(total)} open`, total > transactions.length && `the oldest ${transactions.length} are shown`]} />
        <${Pending} poll=${poll} what="the transactions" />
        ${missing.map(sentence => html`<${Notice} tone="wait">${sentence}<//>`)}
        ${restricted && html`<${Notice}>Some transactions may be hidden. Each needs the right Describe on its transactional id.<//>`}
        ${aborted && html`<${Notice} tone="good">The transaction of <${Name} text=${aborted.id} /> is aborted, and its producer is fenced.<//>`}
        ${poll.data && cards.length === 0 && html`
            <${Empty} title=${restricted ? 'No open transactions, as far as you may see' : 'No open transactions'}>
                A transaction is here from its first write until it commits or aborts.
            <//>`}
        <div class="stack" ...${listeners}>
            ${cards.map(each => html`
                <${Card} key=${each.id} transaction=${each} isListed=${transactions.includes(each)} onAbort=${() => setAborting(each)} />`)}
        </div>
        ${aborting && html`
            <${ActionDialog} danger title="Abort the transaction" verb="Abort" onClose=${() => setAborting(null)} onDone=${() => setAborted(aborting)}
                request=${{ method: 'POST', path: path`transactions/${aborting.id}/abort`, body: abortRequest(aborting) }} />`}`;
}

/** @param {ListedTransaction} transaction */
const describeState = ({ state, ageMs, timeoutMs }) => state === 'Ongoing'
    ? `open ${formatDuration(ageMs)} of ${formatDuration(timeoutMs)}`
    : `${state === 'PrepareCommit' ? 'committed' : 'aborted'}, waits for its partitions`;

/** @param {{transaction: ListedTransaction, isListed: boolean, onAbort: () => void}} props */
function Card({ transaction, isListed, onAbort }) {
    const { id, state, client, partitions, partitionCount } = transaction;
    const shown = partitions.slice(0, SHOWN_PARTITIONS);
    return html`
        <section class="card" aria-label=${id}>
            <div class="toolbar">
                <h2 class="transactions-id"><${Name} text=${id} /></h2>
                ${transaction.mayAbort && html`<${Button} disabled=${!isListed} onClick=${onAbort}>Abort…<//>`}
            </div>
            <p class="facts">
                <span><${Status} tone=${isListed ? 'wait' : 'quiet'}>${isListed ? describeState(transaction) : 'no longer listed'}<//></span>
                ${isListed && state === 'Ongoing' && html`<span>the broker aborts it in ${formatDuration(transaction.leftMs)}</span>`}
                <span>began ${formatWhen(transaction.started)}</span>
                <span>${client ? html`client <${Name} text=${transaction.clientName} href=${path`#/clients/${client}`} />` : 'its client is not known'}</span>
                ${transaction.disconnected && html`<span>its producer has disconnected</span>`}
            </p>
            <p>It ${transaction.effect}.${transaction.commitsOffsets && partitionCount > 0 && ' It also holds a group\'s offsets.'}</p>
            ${shown.length > 0 && html`
                <table class="transactions-partitions">
                    <thead><tr><th>Partition</th><th class="number">From offset</th><th class="number">Hidden</th><th>Groups</th></tr></thead>
                    <tbody>${shown.map(held => html`<${Row} held=${held} />`)}</tbody>
                </table>`}
            ${partitionCount > shown.length && html`<small>and ${plural(partitionCount - shown.length, 'more partition')}</small>`}
        </section>`;
}

/** @param {{held: TransactionPartition}} props */
const Row = ({ held: { topic, partition, firstOffset, hidden, hiddenIsEstimate, groups } }) => html`
    <tr>
        <td><${Name} text=${`${topic} ${partition}`} href=${path`#/topics/${topic}?partition=${partition}`} /></td>
        <td class="number">${firstOffset === null ? '–' : html`<a href=${path`#/topics/${topic}/${partition}/${firstOffset}`}>${formatCount(firstOffset)}</a>`}</td>
        <td class="number">${hiddenIsEstimate && 'about '}${hidden === null ? 'unknown' : formatCount(hidden)}</td>
        <td>${groups.length === 0 ? '–' : groups.map((group, index) => html`${index > 0 && ', '}<${Name} text=${group} href=${path`#/groups/${group}`} />`)}</td>
    </tr>`;
