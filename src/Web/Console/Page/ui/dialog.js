import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { curlLine, send } from './api.js';
import { Button } from './controls.js';
import { Code } from './copy.js';
import { html } from './html.js';
import { focusContent } from './keys.js';
import { InlineError, Notice } from './layout.js';
import { refresh } from './poll.js';

/** @import { Children } from './html.js' */
/** @import { ApiRequest } from './api.js' */

const PLAN_DELAY_MS = 150;

/**
 * A modal dialog, open while it is rendered. It takes the focus, keeps it inside, and gives it back.
 * @param {{title: string, onClose: () => void, children: Children, kind?: string}} props
 */
export function Dialog({ title, onClose, children, kind }) {
    const dialog = useRef(/** @type {HTMLDialogElement | null} */ (null));
    const id = useId();
    useLayoutEffect(() => {
        const opener = /** @type {HTMLElement | null} */ (document.activeElement);
        const element = dialog.current;
        element?.showModal();
        /** @type {HTMLElement | null | undefined} */ (element?.querySelector('[autofocus]') ?? element?.querySelector('input, select, textarea'))?.focus();
        return () => {
            element?.close();
            if (opener?.isConnected && opener !== document.body) opener.focus({ preventScroll: true });
            else focusContent();
        };
    }, []);
    // The browser's own closing reports itself later, when the next key may have been pressed already.
    const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
        if (event.key !== 'Escape' || event.isComposing || event.defaultPrevented) return;
        event.preventDefault();
        onClose();
    };
    return html`
        <dialog ref=${dialog} class=${kind} aria-labelledby=${id} onKeyDown=${onKeyDown} onClose=${() => dialog.current?.open === false && onClose()}>
            <div class="dialog-title"><h2 id=${id}>${title}</h2><${Button} kind="plain" aria-label="Close" onClick=${onClose}>✕<//></div>
            ${children}
        </dialog>`;
}

/**
 * Shows what a change will do, and the commands that do the same, before it acts. The children are the fields.
 * Each change of `request` is tried with `dryRun=true`. Enter acts, and so does Ctrl Enter in a text area.
 * @param {object} props
 * @param {string} props.title
 * @param {string} props.verb The label of the button that acts.
 * @param {ApiRequest | null} props.request Null while the fields are incomplete.
 * @param {() => void} props.onClose Also called after success, before `onDone`.
 * @param {(result: any) => void} [props.onDone]
 * @param {(plan: any) => Children} [props.details] Shows more of the dry run's answer.
 * @param {(plan: any) => Partial<ApiRequest>} [props.pin] With `danger`: limits the request to what its plan has shown.
 * @param {boolean} [props.danger]
 * @param {Children} [props.children]
 */
export function ActionDialog({ title, verb, request, onClose, onDone, details, pin, danger, children }) {
    const curl = request && curlLine(request);
    const file = request?.body instanceof Blob ? request.body : null;
    const [tried, setTried] = useState(/** @type {{curl?: string | null, plan?: import('./json.js').PlanReply, error?: Error}} */ ({}));
    const [isActing, setActing] = useState(false);
    const [failure, setFailure] = useState(/** @type {Error | null} */ (null));
    useLayoutEffect(() => {
        setFailure(null);
        if (!request) return;
        const stop = new AbortController();
        const timer = setTimeout(async () => {
            const outcome = await send({ ...request, query: { ...request.query, dryRun: true } }, stop.signal).then(plan => ({ plan }), error => ({ error }));
            if (!stop.signal.aborted) setTried({ curl, ...outcome });
        }, tried.curl ? PLAN_DELAY_MS : 0);
        return () => {
            clearTimeout(timer);
            stop.abort();
        };
    }, [curl, file]);

    const { plan, error } = request ? tried : {};
    // A destructive change waits until its own plan is in view.
    const isReady = request !== null && !isActing && (!danger || (tried.curl === curl && !error));
    const act = async (/** @type {Event} */ event) => {
        event.preventDefault();
        if (!isReady) return;
        setActing(true);
        try {
            const result = await send({ ...request, ...pin?.(plan) });
            onClose();
            onDone?.(result);
            refresh();
        } catch (refusal) {
            setFailure(/** @type {Error} */ (refusal));
            setActing(false);
        }
    };
    const tool = /(?:^|\| )kafka-([a-z-]+)/.exec(plan?.command ?? '')?.[1];
    return html`
        <${Dialog} title=${title} onClose=${onClose}>
            <form class="stack" onSubmit=${act} onKeyDown=${(/** @type {KeyboardEvent} */ event) => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && act(event)}>
                ${children}
                <div class="stack" aria-live="polite" aria-busy=${request !== null && tried.curl !== curl}>
                    ${plan && html`<${Notice} tone=${danger || 'warnings' in plan ? 'wait' : 'quiet'}>${plan.plan}<//>${details?.(plan)}`}
                    ${request && !tried.curl && html`<p class="pending">Waiting for the plan…</p>`}
                    <${InlineError} error=${failure ?? error} />
                </div>
                ${curl && html`
                    <div class="commands">
                        <small>The same from a shell</small>
                        ${plan?.command && html`<${Code} label="Command" text=${plan.command} />`}
                        ${tool && html`<small>Without Kafka's tools or <code>compat links</code>, call it as <code>compat ${tool}</code>.</small>`}
                        <${Code} label="curl" text=${curl} />
                    </div>`}
                <div class="dialog-buttons">
                    <${Button} onClick=${onClose}>Cancel<//>
                    <${Button} type="submit" kind=${danger ? 'danger' : 'primary'} disabled=${!isReady}>${verb}<//>
                </div>
            </form>
        <//>`;
}
