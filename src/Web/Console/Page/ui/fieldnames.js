/** Quoted text is the user's own. The rest is `--drop-header`, `--headers spring` or `valueFormat=schema`. */
const OPTION = /"[^"]*"|(?<![\w.-])(?:--([a-z][a-z-]*)(?: ([\w-]+))?|([a-z][A-Za-z]*)=(\S*?)(?=[.,;]?(?:\s|$)))/g;

/** An example of a request's body, which a form has no use for. */
const BODY_EXAMPLE = /, as in \{"\S*\}(?=\.)/g;

/** @param {HTMLInputElement | HTMLSelectElement} control */
const labelOf = control => control.labels?.[0]?.textContent ?? control.getAttribute('aria-label');

/**
 * @param {HTMLInputElement | HTMLSelectElement} control
 * @param {string | undefined} value
 */
const choiceOf = (control, value) => [...control.querySelectorAll('option')].find(option => option.value === value)?.label;

/**
 * Replaces the options in a message of the broker by the labels of a form. A control's `name` is its parameter in the API.
 * @param {string} message
 * @param {HTMLFormElement | null} form
 */
export const withFieldNames = (message, form) => message.replace(BODY_EXAMPLE, '').replace(OPTION, (whole, option, nextWord, parameter, value) => {
    const name = parameter ?? option?.replace(/-./g, (/** @type {string} */ pair) => pair[1].toUpperCase());
    const control = name && form?.elements.namedItem(name);
    if (!(control instanceof HTMLInputElement || control instanceof HTMLSelectElement)) return whole;
    const label = labelOf(control), choice = choiceOf(control, value ?? nextWord);
    if (choice) return `“${label}: ${choice}”`;
    // A word in capitals is the option's placeholder.
    if (option) return /[^A-Z]/.test(nextWord ?? '') ? `“${label}” ${nextWord}` : `“${label}”`;
    if (control.type === 'checkbox') return `“${label}” ${value === 'false' ? 'off' : 'on'}`;
    return `“${label}: ${value}”`;
});
