'use strict';
// A test may replace the global timers with fake ones.
const { clearInterval, setInterval } = require('node:timers');

const stepMs = 100;

/**
 * Counts a time limit in steps, so a breakpoint or a frozen host uses up only one.
 * @param {number} limitMs
 * @param {() => void} onEnd
 * @param {() => void} [onStep]
 * @returns {() => void} Stops it.
 */
function countDown(limitMs, onEnd, onStep) {
    let leftMs = limitMs;
    const timer = setInterval(() => {
        leftMs -= stepMs;
        if (leftMs > 0) {
            onStep?.();
            return;
        }

        clearInterval(timer);
        onEnd();
    }, stepMs);
    return () => clearInterval(timer);
}

module.exports = { countDown, stepMs };
