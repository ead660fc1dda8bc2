'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {Client} = require('..');

test('a blank namespace is an error', (t) => {
  assert.throws(() => new Client({namespace: ''}), /namespace/);
  t.after(() => delete process.env.REGISTRY_NAMESPACE);
  process.env.REGISTRY_NAMESPACE = '';
  assert.throws(() => new Client(), /namespace/);
});
