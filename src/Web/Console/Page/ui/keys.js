import { useLayoutEffect, useRef } from 'preact/hooks';
import { mayWrite } from './api.js';

/**
 * @typedef {object} Command
 * @property {string} [label] Lists the command in the palette and, with a key, under `?`.
 * @property {string} [key] A value of `KeyboardEvent.key`.
 * @property {() => unknown} run
 * @property {boolean} [write] Hides the command in read-only mode.
 */

/** @type {Set<{current: (Command | false | null | undefined)[]}>} */
const sources = new Set();

/**
 * Offers commands while the component is shown. Keys act outside fields and dialogs, and without modifiers.
 * If two commands have the same key, the one that appeared last wins.
 * @param {(Command | false | null | undefined)[]} commands
 */
export function useCommands(commands) {
    const source = useRef(commands);
    source.current = commands;
    useLayoutEffect(() => {
        sources.add(source);
        return () => void sources.delete(source);
    }, []);
}

/** @returns {Command[]} */
export const currentCommands = () => [...sources].flatMap(source => source.current.flatMap(command => command && (!command.write || mayWrite()) ? command : []));

addEventListener('keydown', event => {
    // AltGr, which some layouts need for `/` and `?`, reports itself as Ctrl and Alt.
    const isModified = (event.ctrlKey || event.metaKey || event.altKey) && !event.getModifierState('AltGraph');
    if (event.defaultPrevented || event.isComposing || isModified || document.querySelector('dialog[open]')) return;
    const target = /** @type {HTMLElement} */ (event.target);
    if (target.closest?.('input:not([type=checkbox], [type=radio], [type=range]), textarea, select')) {
        if (event.key === 'Escape') {
            event.preventDefault();
            focusContent();
        }
        return;
    }
    if (event.key === 'Enter' && target.closest?.('a, button, summary')) return;
    const command = currentCommands().findLast(({ key }) => key === event.key);
    if (command) {
        event.preventDefault();
        command.run();
    }
});

// The page moves the focus to its content by itself. That shows only while the keyboard is in use.
for (const type of ['keydown', 'pointerdown']) addEventListener(type, () => document.documentElement.classList.toggle('keyboard', type === 'keydown'), true);

/** Moves the focus to the page's main table, or else to the page. */
export function focusContent() {
    const target = document.querySelector('main [data-main]') ?? document.querySelector('main');
    /** @type {HTMLElement | null} */ (target)?.focus({ preventScroll: true });
}
