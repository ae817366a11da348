// The recommended rules of ESLint and typescript-eslint. The driver copies this file next to the installed tools.
import js from '@eslint/js';
import globals from 'globals';
import typescript from 'typescript-eslint';

const pages = ['harness/!(test_command)/**/*.js', 'harness/*.js'];

export default [
  js.configs.recommended,
  {ignores: pages, languageOptions: {globals: globals.node}},
  ...typescript.configs.recommended.map(config => ({...config, files: ['**/*.{ts,mts,cts}']})),
  {
    // The scripts of a web page are concatenated and share their top-level names. tsc checks those names.
    files: pages,
    languageOptions: {sourceType: 'script', globals: globals.browser},
    rules: {'no-undef': 'off', 'no-unused-vars': ['error', {vars: 'local'}]},
  },
];
