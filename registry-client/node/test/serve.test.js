'use strict';

const assert = require('node:assert/strict');
const {once} = require('node:events');
const http = require('node:http');
const http2 = require('node:http2');
const {text} = require('node:stream/consumers');
const {test} = require('node:test');
const {ScriptedNode, manualClock} = require('./fixtures');

/** Serves until `stop` is called, which resolves once the server has stopped listening. */
async function serve(t, server, host = '127.0.0.1', logger = undefined) {
  const advance = manualClock(t);
  const node = await ScriptedNode.start(t);
  const controller = new AbortController();
  const served = node.client(t, logger).serve(server.listen(0, host), {service: 'orders'}, {signal: controller.signal});
  await Promise.race([served, node.until(() => node.writes.length)]);
  const stop = async () => {
    controller.abort();
    while (server.listening) {
      advance(100);
      await new Promise((resolve) => setTimeout(resolve, 1));
    }
  };
  return {node, served, stop, advance, uri: node.writes[0].instance.endpoints[0].uri};
}

for (const [timeout, expected] of [['1600', 1], ['45000', 0]]) {
  test(`a kill timeout of ${timeout} ms in PM2's fork mode registers with ${expected} warnings`, async (t) => {
    const {env} = process;
    t.after(() => (process.env = env));
    process.env = {...env, pm_id: '0', kill_timeout: timeout};
    const warnings = [];
    const {served, stop} = await serve(t, http.createServer(), '127.0.0.1', {info() {}, warn: (message) => warnings.push(message)});
    await stop();
    await served;
    assert.equal(warnings.filter((each) => each.includes('--kill-timeout')).length, expected);
  });
}

test('an upgraded connection is destroyed at the time limit', async (t) => {
  const upgrade = (request, socket) => socket.write('HTTP/1.1 101 X\r\nconnection: upgrade\r\nupgrade: x\r\n\r\n');
  const {node, served, stop, advance, uri} = await serve(t, http.createServer().on('upgrade', upgrade));
  const [, socket] = await once(http.get(uri, {headers: {connection: 'upgrade', upgrade: 'x'}}), 'upgrade');
  const closed = once(socket.resume(), 'close');
  await stop();
  assert.equal(socket.destroyed, false);
  advance(30_000);
  await Promise.all([served, closed]);
  assert.equal(node.writes.at(-1).method, 'DELETE');
});

test('an HTTP/2 server finishes its open stream, and closes the session', async (t) => {
  const server = http2.createServer();
  const {served, stop, uri} = await serve(t, server);
  const session = http2.connect(uri);
  const response = text(session.request());
  const [stream] = await once(server, 'stream');
  await stop();
  stream.end('done');
  assert.equal(await response, 'done');
  await Promise.all([served, session.destroyed || once(session, 'close')]);
});

test('a wildcard address needs a URI', async (t) => {
  const server = http.createServer();
  await assert.rejects(serve(t, server, '0.0.0.0'), /uri: .*unless the server listens on an address/);
  assert.equal(server.listening, false);
});
