#!/usr/bin/env node
'use strict';
const { spawn } = require('node:child_process');
const { constants } = require('node:os');
const { isatty } = require('node:tty');
const { findBinary, remedy } = require('./binary.js');

/** @param {string} message */
function fail(message) {
    console.error(message);
    process.exitCode = 1;
}

/** @param {string} binary */
function run(binary) {
    // The binary ends when this process does, also after kill -9.
    const env = { ...process.env, COMPAT_LAUNCHER_PID: String(process.pid) };
    const child = spawn(binary, process.argv.slice(2), { stdio: 'inherit', env });
    for (const signal of /** @type {const} */ (['SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGTERM'])) {
        // A terminal sends Ctrl+C to the child itself. On Windows, kill() would end it without a clean shutdown.
        const reachesChild = process.platform === 'win32' || (isatty(0) && (signal === 'SIGINT' || signal === 'SIGQUIT'));
        process.on(signal, () => {
            if (!reachesChild) {
                child.kill(signal);
            }
        });
    }

    child.on('error', (error) => fail(`Cannot run ${binary}: ${error.message}. ${remedy}`));
    child.on('exit', (code, signal) => process.exit(signal ? 128 + constants.signals[signal] : code));
}

try {
    run(findBinary());
} catch (error) {
    fail(/** @type {Error} */ (error).message);
}
