import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { ApiError, curlLine, send } from './api.js';
import { Button, ignoreSecondClick } from './controls.js';
import { Code } from './copy.js';
import { Dialog } from './dialog.js';
import { withFieldNames } from './fieldnames.js';
import { html } from './html.js';
import { reportLate } from './late.js';
import { InlineError, Notice } from './layout.js';
import { refresh, useRepeat } from './poll.js';
import { route, useLeaveGuard } from './router.js';

/** @import { Children } from './html.js' */
/** @import { ApiRequest } from './api.js' */
/** @typedef {import('./json.js').PlanReply & {warnings?: string[]}} Plan */
/** @typedef {Error & {status?: number, code?: string, setting?: string}} Failure */

const TYPING_MS = 150, RETRY_MS = 1000;

/** The statuses of refusals that can end by themselves, as when a leader returns or the last member leaves. */
const PASSING_STATUSES = [0, 409, 429, 503];

const UNKNOWN_OUTCOME = 'The response was lost, so the change may or may not be done.';
const UNSTOPPABLE = 'The broker is working on this, and cannot stop. If you close the dialog, it continues.';

/** The questions before typed text is discarded. */
const DISCARD_QUESTIONS = {
    escape: 'Press Escape again to discard what you have typed.',
    back: 'Go back again to discard what you have typed.',
};

/**
 * Gets one plan for each request. It stays as it is until the request changes or `renew` is called.
 * @param {ApiRequest | null} request
 */
function usePlan(request) {
    const [renewals, setRenewals] = useState(0);
    const key = useMemo(() => ({}), [request && curlLine(request), request?.body instanceof Blob && request.body, renewals]);
    const [tried, setTried] = useState(/** @type {{key?: object, plan?: Plan, error?: Failure}} */ ({}));
    const isCurrent = tried.key === key;
    const isFinal = isCurrent && (!tried.error || !PASSING_STATUSES.includes(tried.error.status ?? 0));
    useRepeat(request && !isFinal ? async signal => {
        if (tried.key) await new Promise(resolve => setTimeout(resolve, TYPING_MS));
        const dryRun = { ...request, query: { ...request.query, dryRun: true } };
        const outcome = await send(dryRun, signal).then(plan => ({ plan }), error => ({ error }));
        if (!signal.aborted) setTried({ key, ...outcome });
    } : null, [key], RETRY_MS);
    const { plan, error } = request ? tried : {};
    return { key, plan, error, isCurrent, renew: () => setRenewals(count => count + 1) };
}

/**
 * Shows what a change will do, and then has the broker carry out that plan. The children are the fields.
 * Enter acts, and so does Ctrl Enter in a text area.
 * @param {object} props
 * @param {string} props.title
 * @param {string} props.verb The label of the button that acts.
 * @param {ApiRequest | null} props.request Null while the fields are incomplete.
 * @param {() => void} props.onClose Also called after success, before `onDone`.
 * @param {(result: any) => void} [props.onDone]
 * @param {(plan: any) => Children} [props.details] Shows more of the dry run's answer.
 * @param {boolean} [props.danger] The button waits until the plan is in view.
 * @param {(plan: any) => boolean} [props.isEmpty] Whether a plan of a `danger` dialog changes nothing, which disables the button.
 * @param {Failure} [props.error] What is wrong with the fields.
 * @param {string[]} [props.warnings] The form's own warnings, which join those of the plan.
 * @param {(message: string) => string} [props.reword] Adapts the broker's messages further, after the fields have got their labels.
 * @param {(plan: any) => Children} [props.progress] Shown while the broker carries out the plan.
 * @param {Children} [props.children]
 */
export function ActionDialog({
    title, verb, request, onClose, onDone, details, danger, isEmpty, error, warnings: ownWarnings = [], reword = text => text, progress, children,
}) {
    const form = useRef(/** @type {HTMLFormElement | null} */ (null));
    const preview = usePlan(request), { plan, isCurrent } = preview;
    const curl = request && curlLine(request);
    const [isActing, setActing] = useState(false);
    const [failure, setFailure] = useState(/** @type {Failure | null} */ (null));
    const [confirmedEarly, setConfirmedEarly] = useState(/** @type {object | null} */ (null));
    const [draft, setDraft] = useState(/** @type {'none' | 'typed' | 'escape' | 'back'} */ ('none'));
    const inFormWords = (/** @type {string} */ text) => reword(withFieldNames(text, form.current));

    const carryOut = async () => {
        if (!request || !plan) return;
        setActing(true);
        setFailure(null);
        const page = route.segments.join('/');
        try {
            const result = await send({ ...request, query: { ...request.query, planId: plan.planId } });
            const warnings = result?.warnings?.map(inFormWords);
            // The callbacks close whichever dialog is open, and may leave the page.
            const hasMovedOn = !form.current && (route.segments.join('/') !== page || !!document.querySelector('dialog[open]'));
            if (hasMovedOn) {
                reportLate({ tone: warnings ? 'wait' : 'good', title, text: ['This is done.', ...warnings ?? []].join(' ') });
            } else {
                onClose();
                onDone?.({ ...result, warnings });
            }
            refresh();
        } catch (refusal) {
            const isAnswer = refusal instanceof ApiError && refusal.status > 0 && refusal.code !== 'OUTCOME_UNKNOWN';
            if (!form.current) {
                reportLate({ tone: 'bad', title, text: isAnswer ? inFormWords(refusal.message) : UNKNOWN_OUTCOME });
                return;
            }
            setFailure(isAnswer ? refusal : new Error(`${UNKNOWN_OUTCOME} Try again: it is never done twice.`));
            setActing(false);
            // The broker gives a plan's outcome again, so the plan stays while the outcome is unknown.
            if (isAnswer) preview.renew();
        }
    };
    const isReady = request !== null && !isActing && (!danger || (isCurrent && !!plan && !isEmpty?.(plan)));
    const confirm = (/** @type {Event} */ event) => {
        event.preventDefault();
        if (!isReady) return;
        if (!isCurrent) setConfirmedEarly(preview.key);
        else if (plan) carryOut();
        else preview.renew();
    };
    useLayoutEffect(() => setFailure(null), [curl, request?.body instanceof Blob && request.body]);
    useLayoutEffect(() => {
        // A confirmation does not cover warnings that appear after it.
        if (isCurrent && confirmedEarly === preview.key && !plan?.warnings) carryOut();
        if (isCurrent) setConfirmedEarly(null);
    }, [isCurrent, confirmedEarly]);

    const hasDraft = draft !== 'none' && !isActing;
    /** The first Back only asks. Returns whether the dialog has closed. */
    const closeByBack = () => {
        const hasAsked = draft === 'back';
        if (hasAsked) onClose();
        else setDraft('back');
        return hasAsked;
    };
    useLeaveGuard(hasDraft ? closeByBack : null);
    const onCancel = (/** @type {Event} */ event) => {
        // A file input has an event of the same name.
        if (event.target === event.currentTarget && hasDraft && !closeByBack()) event.preventDefault();
    };
    const onInput = (/** @type {Event} */ event) => setDraft(event.target instanceof HTMLTextAreaElement || draft !== 'none' ? 'typed' : 'none');
    const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
        if (event.key === 'Enter' && (event.ctrlKey || event.metaKey) && !event.repeat) confirm(event);
        if (event.key !== 'Escape' || !hasDraft || (draft === 'escape' && !event.repeat)) return;
        event.preventDefault();
        setDraft('escape');
    };

    const shownError = error ?? failure ?? preview.error;
    const warnings = [...ownWarnings, ...plan?.warnings ?? []];
    const sentences = plan && warnings.reduce((text, warning) => text.replace(warning, ''), plan.plan);
    const question = hasDraft && draft !== 'typed' && DISCARD_QUESTIONS[draft];
    return html`
        <${Dialog} title=${title} onClose=${onClose} onCancel=${onCancel}>
            <form ref=${form} class="stack" onSubmit=${confirm} onInput=${onInput} onKeyDown=${onKeyDown}>
                ${children}
                ${plan && details?.(plan)}
                ${curl && html`<${Commands} command=${plan?.command} curl=${curl} />`}
                <div class="dialog-foot">
                    <div class="stack dialog-status" role="group" aria-label="Plan" tabindex="0" aria-live="polite"
                        aria-busy=${request !== null && !isCurrent}>
                        ${question && html`<${Notice} tone="wait">${question}<//>`}
                        ${isActing && html`<div class="stack dialog-acting"><${Notice}>${UNSTOPPABLE}<//>${plan && progress?.(plan)}</div>`}
                        <${InlineError} error=${shownError && { ...shownError, message: inFormWords(shownError.message) }} />
                        ${warnings.map(warning => html`<${Notice} tone="wait">${inFormWords(warning)}<//>`)}
                        ${sentences && html`<${Notice} tone=${danger ? 'wait' : 'quiet'}>${inFormWords(sentences)}<//>`}
                        ${request && !plan && !shownError && html`<p class="pending">Waiting for the plan…</p>`}
                    </div>
                    <div class="dialog-buttons" onClickCapture=${ignoreSecondClick}>
                        <${Button} onClick=${onClose}>${isActing ? 'Close' : 'Cancel'}<//>
                        <${Button} type="submit" kind=${danger ? 'danger' : 'primary'} disabled=${!isReady}>${verb}<//>
                    </div>
                </div>
            </form>
        <//>`;
}

/** @param {{command?: string | null, curl: string}} props */
function Commands({ command, curl }) {
    const tool = /(?:^|\| )kafka-([a-z-]+)/.exec(command ?? '')?.[1];
    return html`
        <div class="commands">
            <small>The same from a shell</small>
            ${command && html`<${Code} label="Command" text=${command} />`}
            ${tool && html`<small>Without Kafka's tools or <code>compat links</code>, call it as <code>compat ${tool}</code>.</small>`}
            <${Code} label="curl" text=${curl} />
        </div>`;
}
