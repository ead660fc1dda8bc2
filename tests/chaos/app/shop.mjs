// Calls the stock service for each request. It is robust, unless WEAKNESS names one of the mistakes in weaknesses.tsv.
import http from 'node:http';
import {Client} from '../../../registry-client/node/index.js';

const weakness = process.env.WEAKNESS;
const registry = new Client();
const stock = registry.view('stock');
const within = (millis) => ({signal: AbortSignal.timeout(millis)});
const anyOf = (instances) => instances[Math.floor(Math.random() * instances.length)];
const call = () => stock.fetch('/', within(1000));

let address;
let list = {instances: [], expires: 0};
let leakedPermits = 0;
const failedLeases = new Map();
const mistakes = {
  'cached-address': async () => fetch(address ??= anyOf(await registry.lookup('stock')).uri, within(1000)),
  'no-timeout': () => stock.fetch('/'),
  'first-instance': () => fetch(stock.instances[0].uri),
  'long-timeout': () => stock.fetch('/', within(15_000)),
  'lookup-per-call': async () => fetch(anyOf(await registry.lookup('stock', within(1000))).uri, within(1000)),
  'slow-refresh': async () => {
    if (Date.now() > list.expires || list.instances.length === 0) {
      list = {instances: await registry.lookup('stock'), expires: Date.now() + 300_000};
    }
    return fetch(anyOf(list.instances).uri, within(1000));
  },
  'drops-stale-list': () => (stock.stale ? Promise.reject(new Error('no instance of stock')) : call()),
  'leaks-permits': async () => {
    if (leakedPermits >= 3) throw new Error('too many concurrent calls');
    return call().catch((error) => {
      leakedPermits++;
      throw error;
    });
  },
  'dead-connection': async () => {
    const {id, uri, leaseId} = anyOf(stock.instances.filter((instance) => failedLeases.get(instance.id) !== instance.leaseId));
    if (failedLeases.has(id)) throw new Error('the pooled connection is closed');
    return fetch(uri, within(1000)).catch((error) => {
      failedLeases.set(id, leaseId);
      throw error;
    });
  },
  'crash-on-error': () => call().catch(() => process.exit(1)),
};

process.on('SIGTERM', () => process.exit());
http.createServer(async (request, response) => {
  try {
    const result = await (mistakes[weakness] ?? call)();
    const body = await result.text();
    response.writeHead(result.status).end(body);
  } catch (error) {
    response.writeHead(502).end(error.message);
  }
}).listen(8080);
