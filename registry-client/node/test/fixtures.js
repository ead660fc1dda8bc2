'use strict';

const {EventEmitter, once} = require('node:events');
const http = require('node:http');
const {json} = require('node:stream/consumers');
const {Client} = require('..');

const header = {cluster_id: 'c', founding_id: '1', revision: '1'};
const quiet = {info() {}, warn() {}};

/** Starts a server until the end of the test, and returns its URI. */
async function listen(t, handler) {
  const server = http.createServer(handler).listen(0, '127.0.0.1');
  t.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${server.address().port}`;
}

/** A node with one service, which records the writes. */
class ScriptedNode extends EventEmitter {
  writes = [];
  lease = 0;

  static async start(t, uris = []) {
    const node = new ScriptedNode();
    node.url = await listen(t, (request, response) => (request.method === 'GET' ? node.#watch(response, uris) : node.#write(request, response)));
    return node;
  }

  client(t, logger = quiet) {
    const client = new Client({urls: this.url, logger});
    t.after(() => client.close());
    return client;
  }

  async until(predicate) {
    while (!predicate()) await once(this, 'request');
  }

  #watch(response, uris) {
    const instances = uris.map((uri, id) => ({
      spec: {key: {instance_id: `${id}`}, endpoints: [{uri}], weight: 100, lease: {}},
      lease_id: `${id + 1}`,
      status: 'EFFECTIVE_STATUS_UP',
      healthy: true,
    }));
    for (const [kind, message] of Object.entries({snapshot: {instances}, synced: {header}})) {
      response.write(`event: ${kind}\ndata: ${JSON.stringify({[kind]: message})}\n\n`);
    }
  }

  async #write(request, response) {
    const body = await json(request).catch(() => ({}));
    if (body.instance) this.lease++;
    if (!body.lease_ids) this.writes.push({method: request.method, ...body});
    const status = Number(body.lease_ids?.[0]) === this.lease ? 'RENEWED' : 'REPLACED';
    response.end(JSON.stringify({header, lease_id: `${this.lease}`, renewals: [{status}]}));
    this.emit('request');
  }
}

/** Returns a function that moves the monotonic clock forward. */
function manualClock(t) {
  const now = performance.now.bind(performance);
  let offset = 0;
  t.mock.method(performance, 'now', () => now() + offset);
  return (ms) => (offset += ms);
}

module.exports = {ScriptedNode, listen, manualClock};
