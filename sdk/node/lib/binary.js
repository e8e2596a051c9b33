'use strict';
const { readFileSync } = require('node:fs');
const path = require('node:path');
const { name, version } = require('../package.json');

const remedy = `Set COMPAT_BINARY to a compat of version ${version}, or unset it to use the packaged binary.`;

class CompatError extends Error {
    name = 'CompatError';
}

/** The operating system's name in the platform packages. */
function system() {
    switch (process.platform) {
        case 'darwin':
            return 'osx';
        case 'win32':
            return 'win';
        case 'linux':
            return readFileSync('/proc/self/maps', 'utf8').includes('/ld-musl-') ? 'linux-musl' : 'linux';
        default:
            return process.platform;
    }
}

function findBinary() {
    if (process.env.COMPAT_BINARY) {
        return process.env.COMPAT_BINARY;
    }

    const platformPackage = `${name}-${system()}-${process.arch}`;
    let manifest;
    try {
        manifest = require.resolve(`${platformPackage}/package.json`);
    } catch {
        throw new CompatError(
            `${platformPackage} is not installed. Install its version ${version} from the same source as ${name}. ` +
            'If this platform has no package, set COMPAT_BINARY to the path of compat.');
    }

    const installed = JSON.parse(readFileSync(manifest, 'utf8')).version;
    if (installed !== version) {
        throw new CompatError(`${platformPackage} has version ${installed}, but ${name} has ${version}. Install the same version of both.`);
    }

    return path.join(path.dirname(manifest), process.platform === 'win32' ? 'compat.exe' : 'compat');
}

module.exports = { CompatError, findBinary, remedy };
