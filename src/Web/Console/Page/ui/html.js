import htm from 'htm';
import { h } from 'preact';

/** @typedef {import('preact').ComponentChildren} Children */

/** Makes elements from a template. Values enter the page as text, never as markup. */
export const html = htm.bind(/** @type {(type: any, props: any, ...children: any[]) => import('preact').VNode} */ (h));

/** @param {(string | false | null | undefined)[]} names */
export const classes = (...names) => names.filter(Boolean).join(' ');

/** Starts a `redraw` event, on which the shell draws the whole page. Address, time zone and connection are plain values for that reason. */
export const redraw = () => void dispatchEvent(new Event('redraw'));
