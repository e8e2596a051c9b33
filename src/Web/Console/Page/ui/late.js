import { Button } from './controls.js';
import { html, redraw } from './html.js';
import { Status } from './layout.js';

/** @typedef {{tone: import('./layout.js').Tone, title: string, text: string}} LateOutcome */

const MOST_SHOWN = 5;

/** @type {LateOutcome[]} */
let outcomes = [];

/** @param {LateOutcome[]} shown */
function show(shown) {
    outcomes = shown.slice(-MOST_SHOWN);
    redraw();
}

/** Shows the outcome of an action whose dialog is gone. @param {LateOutcome} outcome */
export const reportLate = outcome => show([...outcomes, outcome]);

/** The lines below the menu with those outcomes. */
export const LateOutcomes = () => outcomes.map(outcome => html`
    <div class="banner" role=${outcome.tone === 'bad' ? 'alert' : 'status'}>
        <${Status} tone=${outcome.tone}>${outcome.title}<//>
        <span>${outcome.text}</span>
        <${Button} onClick=${() => show(outcomes.filter(other => other !== outcome))}>Dismiss<//>
    </div>`);
