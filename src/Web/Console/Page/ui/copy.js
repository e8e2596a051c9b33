import { html, redraw } from './html.js';
import { Button } from './controls.js';

/** The outcome of the last copy, which the shell shows. A failure keeps the text, so that the user can copy it by hand. */
export const copied = { message: '', refused: /** @type {string | null} */ (null) };

let timer = 0;

/**
 * Copies text, also on origins without the clipboard API, and shows whether it worked.
 * @param {string} text
 * @param {string} [what] Completes "Copied ...".
 */
export async function copy(text, what = '') {
    const isCopied = await navigator.clipboard?.writeText(text).then(() => true, () => false) || copyByCommand(text);
    const show = (/** @type {string} */ message) => {
        copied.message = message;
        redraw();
    };
    copied.refused = isCopied ? null : text;
    show(isCopied ? `Copied ${what}`.trim() : '');
    clearTimeout(timer);
    timer = setTimeout(show, 2500, '');
    return isCopied;
}

/** The event takes the exact text. A text area would change its line ends. @param {string} text */
function copyByCommand(text) {
    let isSet = false;
    const fill = (/** @type {ClipboardEvent} */ event) => {
        event.clipboardData?.setData('text/plain', text);
        event.preventDefault();
        isSet = event.clipboardData !== null;
    };
    document.addEventListener('copy', fill);
    const isDone = document.execCommand('copy');
    document.removeEventListener('copy', fill);
    return isDone && isSet;
}

/** @param {{text: string, what?: string, label?: string, shortcut?: string}} props */
export const CopyButton = ({ text, what, label = 'Copy', shortcut }) =>
    html`<${Button} onClick=${() => copy(text, what)} shortcut=${shortcut}>${label}<//>`;

/**
 * Code or a command with a button that copies it.
 * @param {{text: string, label: string}} props
 */
export const Code = ({ text, label }) => html`
    <div class="code" role="group" aria-label=${label}>
        <pre tabindex="0">${text.length > 20_000 ? `${text.slice(0, 20_000)}…` : text}</pre>
        <${CopyButton} text=${text} />
    </div>`;
