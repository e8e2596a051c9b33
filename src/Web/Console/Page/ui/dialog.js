import { useId, useLayoutEffect, useRef } from 'preact/hooks';
import { Button, ignoreHeldEnter } from './controls.js';
import { html } from './html.js';
import { focusContent } from './keys.js';

/** @import { Children } from './html.js' */

/**
 * A modal dialog, open while it is rendered. It takes the focus, keeps it inside, and gives it back.
 * `onCancel` can prevent the browser's own closing, as by a phone's Back button.
 * @param {{title: string, onClose: () => void, onCancel?: (event: Event) => void, children: Children, kind?: string}} props
 */
export function Dialog({ title, onClose, onCancel, children, kind }) {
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
        // The key that opened the dialog must not also answer it.
        ignoreHeldEnter(event);
        if (event.key !== 'Escape' || event.isComposing || event.defaultPrevented) return;
        event.preventDefault();
        onClose();
    };
    return html`
        <dialog ref=${dialog} class=${kind} aria-labelledby=${id} onKeyDown=${onKeyDown} onCancel=${onCancel}
            onClose=${() => dialog.current?.open === false && onClose()}>
            <div class="dialog-title"><h2 id=${id}>${title}</h2><${Button} kind="plain" aria-label="Close" onClick=${onClose}>✕<//></div>
            ${children}
        </dialog>`;
}
