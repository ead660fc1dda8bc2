// CommonJS, because require() honors NODE_PATH: .ci/lint-scripts installs these packages outside the source tree.
const js = require('@eslint/js');
const globals = require('globals');

const ui = ['registry-node/src/main/resources/ui/**/*.{js,mjs}'];

module.exports = [
  { files: ['**/!(*.*)'] }, // scripts without an extension
  js.configs.recommended,
  {files: ui, languageOptions: {sourceType: 'module', globals: globals.browser}},
  {ignores: ui, languageOptions: {globals: globals.node}},
];
