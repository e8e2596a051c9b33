import js from '@eslint/js';
import globals from 'globals';

// Paths are relative to the repository's root, where the lint script runs ESLint.
export default [
    { ignores: ['src/Web/Console/Page/vendor'] },
    js.configs.recommended,
    { rules: { eqeqeq: ['error', 'smart'], 'no-var': 'error', 'prefer-const': 'error', 'no-eval': 'error', 'no-implied-eval': 'error', 'no-new-func': 'error' } },
    {
        files: ['src/**'],
        languageOptions: { globals: globals.browser },
        rules: {
            'no-console': 'error',
            'no-restricted-globals': ['error', 'alert', 'confirm', 'prompt', 'event', 'name', 'status'],
            'no-restricted-properties': ['error', ...['innerHTML', 'outerHTML', 'insertAdjacentHTML'].map(property => ({ property, message: 'Content is text.' }))],
        },
    },
    { files: ['tests/**'], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
];
