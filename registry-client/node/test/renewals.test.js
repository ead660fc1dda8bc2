'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {renewalDelay} = require('../lib/registration');

test('a renewal moves to the preceding half second of any wall clock', () => {
  const latest = 4321;
  for (const start of [0, 1.8e12, 4e12]) {
    for (let now = start; now < start + 1000; now++) {
      const delay = renewalDelay(latest, now);
      assert.ok(delay <= latest && delay > latest - 500, `the delay at ${now} is ${delay}`);
      assert.equal((now + delay) % 500, 0);
    }
  }
});

test('a renewal that is due soon ignores the wall clock', () => {
  assert.equal(renewalDelay(2000, 123), 2000);
  assert.equal(renewalDelay(-1000, 123), 50);
});
