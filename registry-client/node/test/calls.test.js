'use strict';

const assert = require('node:assert/strict');
const {once} = require('node:events');
const {createReadStream} = require('node:fs');
const http = require('node:http');
const net = require('node:net');
const {Readable} = require('node:stream');
const {text} = require('node:stream/consumers');
const {test} = require('node:test');
const {ScriptedNode, listen, manualClock} = require('./fixtures');

const PARTS = Array.from({length: 50}, (_, index) => `part ${index};`);
const BODY = PARTS.join('');

async function viewOf(t, ...uris) {
  const view = (await ScriptedNode.start(t, uris)).client(t).view('orders');
  await view.ready();
  return view;
}

/** Makes two calls, of which the second goes to a dead instance first, and returns the echoed bodies. */
async function besideADeadInstance(t, call) {
  const closed = http.createServer().listen(0, '127.0.0.1');
  await once(closed, 'listening');
  const dead = `http://127.0.0.1:${closed.address().port}`;
  const view = await viewOf(t, dead, await listen(t, (request, response) => request.pipe(response)));
  closed.close();
  if (view.choose().instance.uri !== dead) view.choose();
  const attempt = () => call(view).then((response) => text(response.body ?? response), () => 'failed');
  return [await attempt(), await attempt()];
}

function post(uri, headers, write) {
  return new Promise((resolve, reject) => write(http.request(uri, {method: 'POST', headers}, resolve).on('error', reject)));
}

async function* reusingOneBuffer() {
  const buffer = Buffer.alloc(16);
  for (const part of PARTS) yield buffer.subarray(0, buffer.write(part));
}

const streams = {
  'a Readable': () => Readable.from(PARTS),
  'a ReadableStream': () => new Blob(PARTS).stream(),
  'a generator': reusingOneBuffer,
  'a ReadableStream with empty chunks': () => Readable.toWeb(Readable.from(PARTS.flatMap((part) => [Buffer.alloc(0), Buffer.from(part)]))),
};
for (const [name, open] of Object.entries(streams)) {
  test(`fetch fails over with the whole of ${name}`, async (t) => {
    assert.deepEqual(await besideADeadInstance(t, (view) => view.fetch('/', {method: 'POST', body: open()})), [BODY, BODY]);
  });
}

const withStreams = {
  'fetch and a generator': (body = reusingOneBuffer()) => ({uri}) => fetch(uri, {method: 'POST', body, duplex: 'half'}),
  'a pipe': (body = Readable.from(PARTS)) => ({uri}) => post(uri, {}, (request) => body.pipe(request)),
  'a pipe of a declared length': (body = Readable.from([BODY])) => ({uri}) => post(uri, {'content-length': BODY.length}, (request) => body.pipe(request)),
  'a multipart body': () => ({uri}) => post(uri, {'content-type': 'multipart/form-data'}, (request) => request.end(BODY)),
};
for (const [name, create] of Object.entries(withStreams)) {
  test(`call does not repeat a function with ${name}`, async (t) => {
    assert.deepEqual(await besideADeadInstance(t, (view) => view.call(create())), [BODY, 'failed']);
  });
}

test('call repeats a function with a plain body, unless that is forbidden', async (t) => {
  const send = ({uri}) => post(uri, {}, (request) => request.end(BODY));
  assert.deepEqual(await besideADeadInstance(t, (view) => view.call(send)), [BODY, BODY]);
  assert.deepEqual(await besideADeadInstance(t, (view) => view.call(send, {repeat: false})), [BODY, 'failed']);
});

test('call does not repeat a POST whose redirect is refused', async (t) => {
  let posts = 0;
  const uri = await listen(t, (request, response) => {
    posts++;
    response.writeHead(303, {location: 'http://127.0.0.1:2/'}).end();
  });
  const view = await viewOf(t, uri, uri);
  await assert.rejects(view.call((instance) => fetch(instance.uri, {method: 'POST', body: BODY})));
  assert.equal(posts, 1);
});

test('call fails over from an instance that accepts connections, but hangs in the TLS handshake', async (t) => {
  const frozen = net.createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1');
  t.after(() => frozen.close());
  await once(frozen, 'listening');
  const live = await listen(t, (request, response) => response.end(BODY));
  await (await fetch(live)).text(); // loads undici, whose Agent Node.js does not export
  const {constructor: Agent} = globalThis[Symbol.for('undici.globalDispatcher.2')] ?? globalThis[Symbol.for('undici.globalDispatcher.1')];
  const impatient = {dispatcher: new Agent({connect: {timeout: 20}})};
  const view = await viewOf(t, `https://127.0.0.1:${frozen.address().port}`, live);
  const get = async ({uri}) => (await fetch(uri, uri === live ? {} : impatient)).text();
  assert.deepEqual([await view.call(get), await view.call(get)], [BODY, BODY]);
});

/** Returns how a call is counted, by making it on an instance that has had four failures. */
async function outcomeOf(t, call) {
  let onRequest;
  const received = new Promise((resolve) => (onRequest = resolve));
  const hung = await listen(t, onRequest);
  const view = await viewOf(t, hung, hung);
  const choose = () => Array.from({length: 2}, () => view.choose()).find(({instance}) => instance.id === '0');
  for (let i = 0; i < 4; i++) choose().failed();
  while (view.choose().instance.id !== '1');
  await assert.rejects(call(view, received));
  if (!choose()) return 'failure';
  choose().failed();
  return choose() ? 'success' : 'ignored';
}

const throwing = (fields) => (view) => view.call(() => new Promise((_, reject) => setTimeout(reject, 1, Object.assign(new Error(), fields))));
const timedOut = () => AbortSignal.abort(new DOMException('', 'TimeoutError'));

const outcomes = {
  failure: {
    'a timeout of fetch': (view) => view.fetch('/', {signal: AbortSignal.timeout(20)}),
    'a truncated body': async (view, received) => {
      received.then(({socket}) => socket.write('HTTP/1.1 200 OK\r\ncontent-length: 9\r\n\r\npart'));
      const body = (await view.fetch('/')).text();
      (await received).socket.destroy();
      return body;
    },
    'a timeout of node:http': (view) => view.call(({uri}) => once(http.get(uri, {signal: AbortSignal.timeout(20)}), 'response')),
    'the cancellation that axios makes of a timeout': throwing({name: 'CanceledError', config: {signal: timedOut()}}),
    "the caller's own timeout error": throwing({message: 'Request timed out'}),
    'a certificate error': throwing({cause: {code: 'CERT_HAS_EXPIRED'}}),
    'an error with the status 503': throwing({response: {status: 503}}),
  },
  success: {'an error with the status 404': throwing({response: {status: 404}})},
  ignored: {
    'a deadline that had passed': (view) => view.call(({uri}) => fetch(uri, {signal: timedOut()})),
    'an invalid header': (view) => view.fetch('/', {headers: {note: 'two\nlines'}}),
    'a header that undici rejects': (view) => view.fetch('/', {headers: {upgrade: 'x'}}),
    'a missing file': (view) => view.fetch('/', {method: 'POST', body: createReadStream(`${__filename}.missing`)}),
    'an upload whose source is reset': (view) => {
      const body = new Readable({read: () => body.destroy(Object.assign(new Error('aborted'), {code: 'ECONNRESET'}))});
      return view.fetch('/', {method: 'POST', body});
    },
    'a lack of file descriptors': throwing({code: 'EMFILE'}),
    'an unknown error': throwing({status: 400}),
  },
};
for (const [outcome, calls] of Object.entries(outcomes)) {
  for (const [name, call] of Object.entries(calls)) test(`${name}: ${outcome}`, async (t) => assert.equal(await outcomeOf(t, call), outcome));
}

for (const [waitedMs, outcome] of [[99, 'ignored'], [100, 'failure']]) {
  test(`a cancellation after ${waitedMs} ms: ${outcome}`, async (t) => {
    let now = 0;
    t.mock.method(performance, 'now', () => now);
    const cancel = (view, received) => {
      const controller = new AbortController();
      received.then(() => {
        now += waitedMs;
        controller.abort();
      });
      return view.fetch('/', {signal: controller.signal});
    };
    assert.equal(await outcomeOf(t, cancel), outcome);
  });
}

for (const [apartMs, remaining] of [[0, 2], [100, 1]]) {
  test(`cancellations that are ${apartMs} ms apart leave ${remaining} of 2 instances`, async (t) => {
    let now = 0;
    t.mock.method(performance, 'now', () => now);
    const view = await viewOf(t, 'http://a', 'http://b');
    const controllers = Array.from({length: 10}, () => new AbortController());
    const calls = controllers.map(({signal}) => view.call(() => once(view, 'never', {signal})));
    await new Promise(setImmediate);
    now += 1000;
    for (const [index, controller] of controllers.entries()) {
      now += apartMs;
      controller.abort();
      await assert.rejects(calls[index]);
    }
    assert.equal(new Set([view.choose().instance, view.choose().instance]).size, remaining);
  });
}

test('a view is stale by the clock, before any timer has run', async (t) => {
  const advance = manualClock(t);
  const view = await viewOf(t);
  assert.equal(view.stale, false);
  advance(15_000);
  assert.equal(view.stale, true);
});

test('a logger that throws does not stop a view', async (t) => {
  const warned = t.mock.method(process, 'emitWarning', () => {});
  const node = new ScriptedNode();
  await new Promise((retried) => {
    const deny = (request, response) => {
      if (warned.mock.callCount()) retried();
      response.writeHead(403).end('{"status": 403, "reason": "PERMISSION_DENIED"}');
    };
    listen(t, deny).then((url) => Object.assign(node, {url}).client(t, {info: assert.fail, warn: assert.fail}).view('orders'));
  });
});
