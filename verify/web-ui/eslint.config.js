import js from '@eslint/js';
import globals from 'globals';

/** Ways to make markup or code of text: the page has none. */
const MARKUP = ['innerHTML', 'outerHTML', 'insertAdjacentHTML', 'setHTMLUnsafe'].map((property) => ({
  property,
  message: 'Text stays text: textContent, or a template of index.html.',
}));

export default [
  js.configs.recommended,
  { files: ['**/page/*.js'], languageOptions: { globals: globals.browser } },
  { files: ['verify/web-ui/*.js'], languageOptions: { globals: globals.node } },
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
];
