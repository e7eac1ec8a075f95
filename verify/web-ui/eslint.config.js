import js from '@eslint/js';
import globals from 'globals';

/** APIs that turn text into markup. The web UI must not use them. */
const MARKUP = ['innerHTML', 'outerHTML', 'insertAdjacentHTML', 'setHTMLUnsafe'].map((property) => ({
  property,
  message: 'Use textContent, or a template from index.html.',
}));

export default [
  js.configs.recommended,
  { files: ['**/webui/*.js'], languageOptions: { globals: globals.browser } },
  { files: ['verify/**/*.js'], languageOptions: { globals: globals.node } },
  {
    rules: {
      complexity: ['error', 12],
      'consistent-return': 'error',
      eqeqeq: 'error',
      'max-lines': ['error', 200],
      'no-eval': 'error',
      'no-implied-eval': 'error',
      'no-restricted-properties': ['error', ...MARKUP],
      'no-var': 'error',
      'prefer-const': 'error',
    },
  },
  {
    // Command line programs: a scenario is one file, and ESLint does not know that process.exit never returns.
    files: ['verify/benchmarks/**/*.js', 'verify/js-client/*.js'],
    rules: { 'consistent-return': 'off', 'max-lines': ['error', 400] },
  },
];
