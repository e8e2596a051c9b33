import htm from 'htm';
import { h } from 'preact';

/** @typedef {import('preact').ComponentChildren} Children */

const DIRECTION_CONTROLS = /[\u202a-\u202e\u2066-\u2069]/g;

/**
 * Escapes the characters with which a name could reverse the sentence around it.
 * @param {unknown} child
 * @returns {any}
 */
function escapeDirection(child) {
    if (Array.isArray(child)) return child.map(escapeDirection);
    return typeof child === 'string' ? child.replace(DIRECTION_CONTROLS, control => `\\u${control.charCodeAt(0).toString(16)}`) : child;
}

/** @type {(type: any, props: any, ...children: any[]) => import('preact').VNode<any>} */
const element = (type, props, ...children) => h(type, props, ...children.map(escapeDirection));

/** Makes elements from a template. Values enter the page as text, never as markup. */
export const html = htm.bind(element);

/** @param {(string | false | null | undefined)[]} names */
export const classes = (...names) => names.filter(Boolean).join(' ');

/** Starts a `redraw` event, on which the shell draws the whole page. Address, time zone and connection are plain values for that reason. */
export const redraw = () => void dispatchEvent(new Event('redraw'));
