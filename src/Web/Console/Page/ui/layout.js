import { useLayoutEffect } from 'preact/hooks';
import { classes, html } from './html.js';
import { useCommands } from './keys.js';
import { goBack } from './router.js';

/** @import { Children } from './html.js' */
/** @typedef {'good' | 'wait' | 'bad' | 'quiet'} Tone */

const NAME_TAIL = 10;

/**
 * The top of a page. It also names the browser's tab. Escape leads to the parent. The children are its actions.
 * @param {{title: string, parent?: {label: string, href: string}, facts?: Children[], children?: Children}} props
 */
export function Header({ title, parent, facts = [], children }) {
    useLayoutEffect(() => void (document.title = `${title} · Compat`), [title]);
    useCommands([parent && { key: 'Escape', label: `Back to ${parent.label}`, run: () => goBack(parent.href) }]);
    return html`
        <div class="header">
            <div class="title">
                ${parent && html`<a class="parent" href=${parent.href}>${parent.label}</a>`}
                <h1>${title}</h1>
                <p class="facts">${facts.filter(Boolean).map(fact => html`<span>${fact}</span>`)}</p>
            </div>
            ${children && html`<div class="toolbar">${children}</div>`}
        </div>`;
}

/** @param {{title: string, actions?: Children, children: Children}} props */
export const Section = ({ title, actions, children }) => html`
    <section aria-label=${title}>
        <div class="toolbar"><h2>${title}</h2>${actions}</div>
        ${children}
    </section>`;

/**
 * A name on one line, cut in the middle if it does not fit. The whole name shows on hover and focus.
 * @param {{text: string, href?: string}} props
 */
export function Name({ text, href }) {
    const tail = text.length > 2 * NAME_TAIL ? [...text.slice(-2 * NAME_TAIL)].slice(-NAME_TAIL).join('') : '';
    return html`
        <${href ? 'a' : 'span'} class="name" href=${href} title=${text} aria-label=${href && tail ? text : undefined}>
            <span>${text.slice(0, text.length - tail.length)}</span>${tail && html`<span>${tail}</span>`}
        <//>`;
}

/**
 * A state, with a sign and words besides its colour.
 * @param {{tone: Tone, children: Children}} props
 */
export const Status = ({ tone, children }) => html`<span class="status ${tone}">${children}</span>`;

/**
 * A box with a sentence about a state.
 * @param {{tone?: Tone, children: Children}} props
 */
export const Notice = ({ tone = 'quiet', children }) => html`
    <div class=${classes('notice', `is-${tone}`)} role=${tone === 'bad' ? 'alert' : undefined}><${Status} tone=${tone} /><div>${children}</div></div>`;

/**
 * A failure, at the place where it happened. Without an error it shows nothing.
 * @param {{error?: (Error & {code?: string, setting?: string}) | null}} props
 */
export const InlineError = ({ error }) => error ? html`
    <${Notice} tone="bad">${error.message} <code class="quiet">${[error.code, error.setting].filter(Boolean).join(' · ')}</code><//>` : null;

/**
 * An empty list. The children say what would fill it, and `action` is one button or link.
 * @param {{title: string, children?: Children, action?: Children}} props
 */
export const Empty = ({ title, children, action }) => html`<div class="empty"><strong>${title}</strong>${children && html`<p>${children}</p>`}${action}</div>`;

/**
 * Shows the error of a poll, or what it waits for. It shows nothing while there is data and no error.
 * @param {{poll: {data?: unknown, error?: Error}, what: string}} props
 */
export const Pending = ({ poll, what }) => poll.error ? html`<${InlineError} error=${poll.error} />`
    : poll.data === undefined ? html`<p class="pending" role="status">Waiting for ${what}…</p>` : null;

/**
 * Names with their values.
 * @param {{items: ([string, Children] | false | null | undefined)[]}} props
 */
export const Facts = ({ items }) => html`<dl class="pairs">${items.map(item => item && html`<dt>${item[0]}</dt><dd>${item[1]}</dd>`)}</dl>`;
