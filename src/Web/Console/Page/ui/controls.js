import { useId, useRef, useState } from 'preact/hooks';
import { mayWrite } from './api.js';
import { classes, html } from './html.js';
import { focusContent, useCommands } from './keys.js';

/** @import { Children } from './html.js' */

/**
 * A button. `write` hides it in read-only mode. `shortcut` is its key. A button with either is also in the palette.
 * Other properties go to the element.
 * @param {{children: Children, onClick?: () => unknown, kind?: 'primary' | 'danger' | 'plain', write?: boolean, shortcut?: string,
 *     pressed?: boolean, disabled?: boolean}} props
 */
export function Button({ children, onClick, kind, write, shortcut, pressed, ...rest }) {
    const label = [children].flat().filter(child => typeof child === 'string' || typeof child === 'number').join('').trim();
    useCommands([onClick && !rest.disabled && (write || !!shortcut) && { key: shortcut, label, run: onClick, write }]);
    return write && !mayWrite() ? null : html`
        <button type="button" class=${kind} aria-pressed=${pressed} aria-keyshortcuts=${shortcut} title=${shortcut && `Key: ${shortcut}`}
            onClick=${onClick && (() => onClick())} ...${rest}>${children}</button>`;
}

/** Keeps the second click of a double click from submitting a form. @param {MouseEvent} event */
export const ignoreSecondClick = event => void (event.detail > 1 && event.preventDefault());

/** Keeps a held Enter key from submitting a form again. @param {KeyboardEvent} event */
export function ignoreHeldEnter(event) {
    const addsLine = event.target instanceof HTMLTextAreaElement;
    if (event.repeat && event.key === 'Enter' && !addsLine) event.preventDefault();
}

/**
 * Controls of a tool bar that a phone shows only on request.
 * @param {{label: Children, children: Children}} props
 */
export function PhoneMenu({ label, children }) {
    const [isOpen, setOpen] = useState(false);
    return html`
        <button type="button" class="phone-toggle" aria-expanded=${isOpen} onClick=${() => setOpen(!isOpen)}>${label}</button>
        <div class="phone-menu">${children}</div>`;
}

/**
 * A labelled control: a text field, a list with `options`, a text area with `rows`, or a check box with a boolean value.
 * Other properties go to the control. `inline` puts the label in front, for tool bars.
 * @param {{label: string, value: string | number | boolean, onChange: (value: any) => void, hint?: Children, rows?: number, inline?: boolean,
 *     options?: (string | {value: string, label: string})[], mono?: boolean}} props
 */
export function Field({ label, value, onChange, hint, options, inline, mono, ...rest }) {
    const id = useId();
    const isBox = typeof value === 'boolean';
    const onInput = (/** @type {{currentTarget: HTMLInputElement}} */ { currentTarget }) => onChange(isBox ? currentTarget.checked : currentTarget.value);
    const shared = { id, onInput, class: mono ? 'mono' : undefined, 'aria-describedby': hint ? `${id}-hint` : undefined, ...rest };
    const choices = options?.map(option => typeof option === 'string' ? { value: option, label: option } : option);
    return html`
        <div class=${classes('field', inline && 'inline', isBox && 'box')}>
            <label for=${id}>${label}</label>
            ${isBox ? html`<input type="checkbox" checked=${value} ...${shared} />`
            : choices ? html`<select value=${value} ...${shared}>${choices.map(choice => html`<option value=${choice.value}>${choice.label}</option>`)}</select>`
            : html`<${rest.rows ? 'textarea' : 'input'} value=${value} autocomplete="off" autocapitalize="off" spellcheck=${false} ...${shared} />`}
            ${hint && html`<small id=${`${id}-hint`}>${hint}</small>`}
        </div>`;
}

/**
 * The page's filter. `/` moves the focus to it. Enter and the down arrow move it on to the main table.
 * @param {{value: string, onChange: (value: string) => void, label?: string, placeholder?: string}} props
 */
export function Filter({ value, onChange, label = 'Filter', placeholder = label }) {
    const input = useRef(/** @type {HTMLInputElement | null} */ (null));
    useCommands([{ key: '/', label, run: () => (input.current?.focus(), input.current?.select()) }]);
    const onKeyDown = (/** @type {KeyboardEvent} */ event) => {
        if (event.isComposing || (event.key !== 'Enter' && event.key !== 'ArrowDown')) return;
        event.preventDefault();
        focusContent();
    };
    return html`
        <span class="filter">
            <input ref=${input} type="search" aria-label=${label} placeholder=${placeholder} value=${value} autocomplete="off" autocapitalize="off"
                spellcheck=${false} onKeyDown=${onKeyDown} onInput=${() => onChange(input.current?.value ?? '')} />
            <kbd aria-hidden="true">/</kbd>
        </span>`;
}

/**
 * A row of tabs. The caller shows the content of the chosen one. Arrow keys move between them.
 * @param {{label: string, tabs: {id: string, label: Children}[], value: string, onChange: (id: string) => void}} props
 */
export function Tabs({ label, tabs, value, onChange }) {
    const chosen = Math.max(0, tabs.findIndex(tab => tab.id === value));
    const onKeyDown = (/** @type {KeyboardEvent & {currentTarget: HTMLElement}} */ event) => {
        const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
        if (!step || event.altKey) return;
        const next = (chosen + step + tabs.length) % tabs.length;
        event.currentTarget.querySelectorAll('button')[next].focus();
        onChange(tabs[next].id);
    };
    return html`
        <div class="tabs" role="tablist" aria-label=${label} onKeyDown=${onKeyDown}>
            ${tabs.map((tab, index) => html`
                <button type="button" role="tab" aria-selected=${index === chosen} tabindex=${index === chosen ? 0 : -1}
                    onClick=${() => onChange(tab.id)}>${tab.label}</button>`)}
        </div>`;
}
