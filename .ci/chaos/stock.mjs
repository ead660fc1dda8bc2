// An instance of the service "stock". With FLAW=register-once, it ignores the responses to its heartbeats. With FLAW=no-drain,
// it exits at once on SIGTERM.

import {lookup} from 'node:dns/promises';
import {createServer} from 'node:http';
import {hostname} from 'node:os';
import {Client} from '../../registry-client/node/index.js';

const {FLAW, REGISTRY_URLS} = process.env;
const uri = `http://${(await lookup(hostname(), 4)).address}:8080`;
// Slow enough that a request is always in flight.
const server = createServer((request, response) => setTimeout(() => response.end('in stock'), 400)).listen(8080);
const stop = new AbortController();
process.once('SIGTERM', () => (['no-drain', 'register-once'].includes(FLAW) ? process.exit() : stop.abort()));

if (FLAW === 'register-once') {
  const post = (path, fields) => fetch(REGISTRY_URLS.split(',')[0] + path, {
    method: 'POST', body: JSON.stringify({service: 'stock', address: uri, ...fields}), signal: AbortSignal.timeout(5000),
  }).then((response) => response.text());
  await post('/register', {ttl_seconds: 5});
  setInterval(() => post('/heartbeat').catch(() => {}), 1000);
} else {
  const registry = new Client();
  await registry.serve(server, {service: 'stock', id: hostname(), uri, ttlMs: 8000}, {signal: stop.signal});
  await registry.close();
}
