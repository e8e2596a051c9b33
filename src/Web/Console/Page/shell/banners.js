import {
    Button, copied, Dialog, formatWhen, html, may, redraw, refresh, send, session, Status, useLayoutEffect, usePoll, useState,
} from '../ui/index.js';

/** @import { FaultEntry } from '../faults/json.js' */

/** The lines below the menu: a broker that is gone or isolated, a new cluster, and faults that are on. */
export const Banners = () => html`
    ${session.goneSince > 0 && html`
        <div class="banner is-bad" role="alert">
            <${Status} tone="bad">The broker has not answered since ${formatWhen(session.goneSince)}.<//>
            <span>The page shows the last data, and continues when the broker is back.</span>
        </div>`}
    ${session.goneSince === 0 && session.info?.isolated && html`
        <div class="banner is-bad" role="alert">
            <${Status} tone="bad">No controller quorum.<//>
            <span>Leaders, replicas and topics are shown as this broker last knew them.</span>
        </div>`}
    ${session.info && html`<${NewCluster} cluster=${session.info.cluster} />`}
    ${session.info?.faults && html`<${FaultBar} />`}`;

/** @param {{cluster: string}} props */
function NewCluster({ cluster }) {
    const [known, setKnown] = useState(cluster);
    return known !== cluster && html`
        <div class="banner" role="status">
            <${Status} tone="quiet">A new cluster answers at this address.<//>
            <${Button} onClick=${() => setKnown(cluster)}>Dismiss<//>
        </div>`;
}

/** Names each fault, so that one that the user has not seen stays on. @param {FaultEntry[]} faults */
async function endFaults(faults) {
    for (const { id, brokers } of faults) {
        // The lists of separate brokers may use one id for different faults.
        await send({ method: 'DELETE', path: `faults/${id}`, query: { broker: brokers?.[0] } }).catch(failure => {
            // Someone else has ended it.
            if (failure.status !== 404) throw failure;
        });
    }
}

function FaultBar() {
    /** @type {ReturnType<typeof usePoll<FaultEntry[]>>} */
    const { data } = usePoll('faults', {}, { quiet: true });
    const [error, setError] = useState('');
    const faults = (data ?? []).filter(fault => fault.active);
    const end = () => endFaults(faults).then(() => setError(''), failure => setError(failure.message)).then(refresh);
    return faults.length > 0 && html`
        <aside class="banner is-wait" aria-label="Faults">
            <a href="#/faults"><${Status} tone="wait">${faults.length === 1 ? '1 fault is on' : `${faults.length} faults are on`}<//></a>
            <span class="grow">${error || (faults.length === 1 && `It ${faults[0].description}.`)}</span>
            ${may('alterCluster') && html`<${Button} write onClick=${end}>${faults.length === 1 ? 'End the fault' : 'End all faults'}<//>`}
        </aside>`;
}

/** Notes above the page: the outcome of a copy, and the whole text of a cut name that has the focus. */
export function Footnotes() {
    const [wholeName, setWholeName] = useState(/** @type {ReturnType<typeof cutNameInFocus>} */ (null));
    useLayoutEffect(() => {
        const update = () => requestAnimationFrame(() => setWholeName(cutNameInFocus()));
        for (const type of ['focusin', 'focusout', 'keydown', 'keyup', 'scroll']) addEventListener(type, update, true);
    }, []);
    const dismiss = () => {
        copied.refused = null;
        redraw();
    };
    // As a popover, the note is above an open dialog.
    const raise = (/** @type {HTMLElement | null} */ note) => void (note?.isConnected && note.showPopover());
    return html`
        <div role="status">${copied.message && html`<div class="footnote copied" popover="manual" ref=${raise}><${Status} tone="good">${copied.message}<//></div>`}</div>
        ${wholeName && html`<div class="footnote" role="tooltip" style=${wholeName.style}>${wholeName.text}</div>`}
        ${copied.refused !== null && html`
            <${Dialog} title="Copying failed" onClose=${dismiss}>
                <div class="stack">
                    <p>The browser refused access to the clipboard. The text is selected, so you can copy it by hand.</p>
                    <textarea class="mono" aria-label="Text to copy" rows="8" readonly value=${copied.refused}
                        onFocus=${(/** @type {{currentTarget: HTMLTextAreaElement}} */ event) => event.currentTarget.select()} />
                </div>
            <//>`}`;
}

function cutNameInFocus() {
    const focused = document.querySelector(':focus-visible:not(main)');
    const scope = focused?.matches('.table') ? focused.querySelector('[aria-selected=true]') : focused;
    const cut = [...scope?.querySelectorAll('.name > :first-child') ?? []].find(head => head.scrollWidth > head.clientWidth);
    if (!cut) return null;
    const { top, bottom } = cut.getBoundingClientRect();
    return { text: cut.parentElement?.title, style: top < innerHeight / 2 ? { top: `${bottom + 4}px` } : { bottom: `${innerHeight - top + 4}px` } };
}
