// The broker words its messages for a file and the API's options. A form for one record has no lines, and lacks some options.

/** @type {Record<string, string>} */
const WORDS = {
    'Line 1: ': '',
    ', or add create=true': '',
    'keepPartitions=false': 'an empty “Partition”',
    'keepTimestamps=false': 'an empty “Time”',
    'keySubject=SUBJECT': 'the format Schema with a subject',
    'valueSubject=SUBJECT': 'the format Schema with a subject',
    'keyMessage=NAME': '“Key message” of Import',
    'valueMessage=NAME': '“Value message” of Import',
};

/** Quoted text is the user's own. */
const PATTERN = new RegExp(['"[^"]*"', ...Object.keys(WORDS)].join('|'), 'g');

/** @param {string} message */
export const forOneRecord = message => message.replace(PATTERN, found => WORDS[found] ?? found);
