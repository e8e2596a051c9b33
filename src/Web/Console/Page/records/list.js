import { SendSearched, SentBack } from '../deadletters/sendback.js';
import {
    Button, focusContent, formatCount, formatIso, go, html, InlineError, may, Notice, plural, route, setQuery, Status, Table, useCommands, useKept,
    useLayoutEffect, useRef, useState,
} from '../ui/index.js';
import { Bar, useLog } from './bar.js';
import { ColumnsDialog, ExportDialog, FormatsDialog, GoToDialog, ImportDialog } from './dialogs.js';
import { isGap, keyOf, mayChange } from './feed.js';
import { useFeed } from './follow.js';
import { formatsOf } from './formats.js';
import { splitKeysOf } from './keys.js';
import { Pane, useRecord } from './pane.js';
import { copyPart } from './payload.js';
import { Doubts, NoRows, Progress } from './progress.js';
import { columnsOf } from './rows.js';
import { ResendDialog, SendDialog } from './send.js';
import { Toolbar } from './toolbar.js';
import { addressOf, placeOf, recordsPath } from './view.js';

/** @typedef {import('./feed.js').Item} Item */
/** @typedef {import('./feed.js').Entry} Entry */
/** @typedef {import('./json.js').SendReply} Sent */
/** @typedef {import('../deadletters/json.js').RedrivePlan} RedrivePlan */

const ROWS_AHEAD = 60;

/** @param {Item[]} items */
const recordsIn = items => /** @type {Entry[]} */ (items.filter(item => item && !isGap(item)));

/**
 * The records of a topic, and the one that the address names.
 * @param {{view: import('./view.js').View, place: {partition: string, offset: string} | null, maySend: boolean}} props
 */
export function Records({ view, place, maySend }) {
    const { topic } = view;
    const [cursor, setCursor] = useKept('records cursor', /** @type {string | null} */ (null));
    const [range, setRange] = useKept('records range', [0, 0]);
    const [returns, setReturns] = useState(0);
    const [dialog, setDialog] = useState(/** @type {{name?: string, place?: Entry | typeof place}} */ ({}));
    const [outcome, setOutcome] = useState(/** @type {{sent?: Sent, sentBack?: RedrivePlan, error?: Error}} */ ({}));
    const selected = place && !cursor?.startsWith('gap') ? placeOf(place) : cursor;
    const hasSelectedText = useSelectedText();
    const { feed, identity, isHeld } = useFeed(view, ({ items }) =>
        hasSelectedText || range[0] > 0 || (selected !== null && items.some(item => keyOf(item) === selected)));
    const { items, waiting } = feed;
    const inView = recordsIn(items.slice(range[0], range[1]));
    const { bounds, readers } = useLog(topic, () => inView.filter(mayChange), bounds => feed.update(bounds));
    const record = useRecord(topic, place);
    const row = /** @type {Entry | undefined} */ (items.find(item => !isGap(item) && keyOf(item) === selected));

    const shown = useRef({ identity, place }).current;
    useLayoutEffect(() => {
        if (shown.identity !== identity) setCursor(null);
        if (place && (!shown.place || placeOf(shown.place) !== placeOf(place) || cursor === null)) setCursor(placeOf(place));
        if (shown.place && !place && document.activeElement?.matches('body, main')) focusContent();
        Object.assign(shown, { identity, place });
        // The address has the zone of the table and the picker.
        if (view.time !== undefined && route.query.get('at') !== formatIso(view.time)) setQuery({ at: formatIso(view.time) });
        // A shared link shows the remembered columns and formats too.
        for (const [name, remembered] of Object.entries({ columns: view.scope.fields, ...formatsOf(topic) })) {
            if (remembered && !route.query.has(name)) setQuery({ [name]: remembered });
        }
        if (route.query.has('new')) {
            setQuery({ new: null });
            if (maySend) setDialog({ name: 'new' });
        }
    });

    const select = (/** @type {Item} */ item) => {
        setCursor(keyOf(item));
        if (place && !isGap(item)) go(addressOf(topic, item), { replace: true });
    };
    const open = (/** @type {Item} */ item) => isGap(item) ? feed.fill(item) : go(addressOf(topic, item), { replace: !!place });
    const closeRecord = () => history.state?.previous === addressOf(topic) ? history.back() : go(addressOf(topic), { replace: true });
    const toTop = () => {
        if (place) go(addressOf(topic), { replace: true });
        setCursor(null);
        getSelection()?.removeAllRanges();
        setReturns(returns + 1);
        setOutcome({});
        focusContent();
    };
    const target = place ?? row, full = place ? record.data ?? row : row;
    const fail = (/** @type {Error} */ error) => setOutcome({ error });
    const copy = (/** @type {'key' | 'value'} */ part) => full && !full.marker && copyPart({ payload: full[part], path: `${recordsPath(topic, full)}/${part}`, formats: formatsOf(topic) }, `the ${part}`).then(() => setOutcome({}), fail);
    const resend = () => setDialog({ name: 'resend', place: target });
    useCommands([
        { key: 'c', label: 'Copy the record\'s value', run: () => copy('value') },
        { key: 'C', label: 'Copy the record\'s key', run: () => copy('key') },
        may('writeRecords') && { key: 'r', label: 'Send the record again', run: () => target && !full?.marker && resend() },
        { key: 't', label: 'Go to the top, and show new records', run: toTop },
    ]);

    const shared = { topic, view, onClose: () => setDialog({}), onDone: (/** @type {Sent} */ sent) => setOutcome({ sent }) };
    const openDialog = (/** @type {string} */ name) => setDialog({ name });
    const mayReadBack = view.isPast && !view.scope.latest && feed.bottom && !feed.isAtStart && !feed.isFull && range[0] === 0;
    return html`
        <${Toolbar} view=${view} partitionCount=${(bounds?.partitions.length ?? 0) + (bounds?.missing.flatMap(({ partitions }) => partitions).length ?? 0)}
            maySend=${maySend} onDialog=${openDialog} onError=${fail} />
        <${Bar} view=${view} bounds=${bounds} readers=${readers} />
        <div class="fill records-body">
            <div class="fill records-list" aria-busy=${!feed.bottom && !feed.error}>
                <${InlineError} error=${feed.error} />
                ${outcome.sentBack && html`<${SentBack} outcome=${outcome.sentBack} />`}
                ${feed.missing.map(({ message }) => html`<${Notice} tone="wait">${message}<//>`)}
                <div class="fill records-rows">
                    <div class="records-above records-small">
                        ${isHeld && view.isLive && waiting.count > 0 && html`
                            <${Button} kind="primary" title="Key: t" onClick=${toTop}>${formatCount(waiting.count)}${waiting.isMore && '+'} new<//>`}
                        ${mayReadBack && html`<${Button} shortcut="u" onClick=${() => feed.readBack()}>Show ${view.isOldest ? 'older' : 'newer'}<//>`}
                    </div>
                    <${Table} main anchor label="Records" rows=${items} rowKey=${keyOf} selected=${selected} onSelect=${select} onOpen=${open} reset=${`${identity} ${returns}`}
                        columns=${columnsOf(view, [...inView, ...recordsIn([items[0], items[items.length - 1]])], splitKeysOf(view, items).rows)}
                        rowClass=${(/** @type {Item} */ item) => isGap(item) && 'records-gap'}
                        onRange=${(/** @type {number} */ first, /** @type {number} */ end) => (feed.want(end + ROWS_AHEAD), setRange([first, end]))}
                        empty=${html`<${NoRows} feed=${feed} view=${view} onNew=${maySend ? () => openDialog('new') : undefined} />`} />
                </div>
                <${Doubts} feed=${feed} view=${view} bounds=${bounds} />
                <div class="toolbar records-small">
                    <${Progress} feed=${feed} view=${view} />
                    <span class="grow" role="status">${outcome.sent && html`<${SentLine} topic=${topic} sent=${outcome.sent} />`}${outcome.error && html`<${Status} tone="bad">${outcome.error.message}<//>`}</span>
                    <${Button} kind="plain" shortcut="d" onClick=${() => openDialog('formats')}>Decode…<//>
                    <${Button} kind="plain" shortcut="o" onClick=${() => openDialog('columns')}>Columns…<//>
                    <${Button} kind="plain" shortcut="e" onClick=${() => openDialog('export')}>Export…<//>
                    ${maySend && html`<${Button} kind="plain" shortcut="i" onClick=${() => openDialog('import')}>Import…<//>`}
                    ${may('sendBack') && html`<${Button} write kind="plain" onClick=${() => openDialog('back')}>Send back…<//>`}
                </div>
            </div>
            ${place && html`<${Pane} topic=${topic} place=${place} record=${record} isListed=${!!row}
                maySend=${maySend} onResend=${resend} onClose=${closeRecord} />`}
        </div>
        ${dialog.name === 'new' && html`<${SendDialog} like=${recordsIn(items).find(({ value }) => value)} ...${shared} />`}
        ${dialog.name === 'resend' && html`<${ResendDialog} place=${dialog.place} ...${shared} />`}
        ${dialog.name === 'back' && html`
            <${SendSearched} topic=${topic} search=${view.scope} onClose=${shared.onClose}
                onDone=${(/** @type {RedrivePlan} */ sentBack) => setOutcome({ sentBack })} />`}
        ${dialog.name === 'go' && html`<${GoToDialog} ...${shared} />`}
        ${dialog.name === 'columns' && html`<${ColumnsDialog} rows=${recordsIn(items.slice(range[0], range[0] + 100))} ...${shared} />`}
        ${dialog.name === 'formats' && html`<${FormatsDialog} ...${shared} />`}
        ${dialog.name === 'export' && html`<${ExportDialog} ...${shared} />`}
        ${dialog.name === 'import' && html`<${ImportDialog} bounds=${bounds} ...${shared} />`}`;
}

/** Whether text in the rows is selected, or a pressed button may begin a selection. New rows would move it away before it is copied. */
function useSelectedText() {
    const [isSelected, setSelected] = useState(false);
    const [isPressed, setPressed] = useState(false);
    useLayoutEffect(() => {
        const update = () => {
            const selection = getSelection(), rows = document.querySelector('.records-rows [role=rowgroup]');
            setSelected(!!rows && selection?.isCollapsed === false && selection.getRangeAt(0).intersectsNode(rows));
        };
        const press = (/** @type {PointerEvent} */ { button, target }) =>
            setPressed(button === 0 && target instanceof Element && !!target.closest('.records-rows [role=rowgroup]'));
        const release = () => {
            update();
            setPressed(false);
        };
        const stop = new AbortController(), { signal } = stop;
        document.addEventListener('selectionchange', update, { signal });
        addEventListener('pointerdown', press, { signal });
        for (const name of ['pointerup', 'pointercancel', 'blur']) addEventListener(name, release, { signal });
        return () => stop.abort();
    }, []);
    return isSelected || isPressed;
}

/** @param {{topic: string, sent: Sent}} props */
function SentLine({ topic, sent }) {
    const only = sent.count === 1 ? sent.records?.[0] : undefined;
    return html`
        <${Status} tone="good">
            ${only ? html`Sent as <a href=${addressOf(sent.topic, only)}>${placeOf(only)}</a>` : `Sent ${plural(sent.count, 'record')}`}${sent.topic !== topic && ` to ${sent.topic}`}
            ${sent.skipped > 0 && `; skipped ${plural(sent.skipped, 'line')}`}
        <//>
        ${only && sent.warnings?.map(warning => html` <${Status} tone="wait">${warning}<//>`)}`;
}
