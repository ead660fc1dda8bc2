'use strict';

const assert = require('node:assert/strict');
const {test} = require('node:test');
const {setTimeout} = require('node:timers/promises');
const {Client} = require('..');
const {listen} = require('./fixtures');

// One turn for each view would take over a minute.
test('views take turns during an outage, and resume together', {timeout: 30_000}, async (t) => {
  const count = 20;
  const failures = 2 * count + 6; // each view tries the two other nodes, and two rounds of three attempts follow
  const synced = 'event: synced\nid: 1\ndata: {"synced": {"header": {"revision": "1"}}}\n\n';
  const streams = [];
  const resumes = [];
  const node = (request, response) => {
    streams.push(response);
    if (request.headers['last-event-id'] && resumes.push(performance.now()) <= failures) response.writeHead(503).end();
    else response.write(synced);
  };
  const client = new Client({urls: await Promise.all([1, 2, 3].map(() => listen(t, node)))});
  t.after(() => client.close());
  const views = Array.from({length: count}, () => client.view('orders'));
  await Promise.all(views.map((view) => view.ready()));
  for (const stream of streams) stream.end();
  while (resumes.length <= failures || views.some((view) => view.stale)) await setTimeout(10, null, {signal: t.signal});
  const elapsed = resumes[failures] - resumes[2 * count];
  assert.ok(elapsed > 500, `three rounds started within ${elapsed} ms`);
});
