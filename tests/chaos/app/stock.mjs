// The service that the shop calls. It is robust, unless WEAKNESS names one of the mistakes in weaknesses.tsv.
import {lookup} from 'node:dns/promises';
import http from 'node:http';
import os from 'node:os';
import {setTimeout as delay} from 'node:timers/promises';
import {Client} from '../../../registry-client/node/index.js';

const weakness = process.env.WEAKNESS;
let loaded = false;
const loading = delay(weakness === 'registers-early' ? 6000 : 100).then(() => (loaded = true));
const server = http.createServer(async (request, response) => {
  await delay(20);
  response.writeHead(loaded ? 200 : 503).end(os.hostname());
}).listen(3000);

if (weakness !== 'registers-early') await loading;
const registration = new Client().register({
  service: process.env.SERVICE ?? 'stock',
  id: os.hostname(),
  uri: `http://${(await lookup(os.hostname(), 4)).address}:3000`,
  ttlMs: weakness === 'long-lease' ? 300_000 : 15_000,
});

process.on('SIGTERM', async () => {
  if (weakness === 'ignores-sigterm') return;
  if (weakness === 'no-drain') process.exit();
  await registration.close();
  server.close(() => process.exit());
});

if (weakness === 'registers-once' || weakness === 'exits-without-registry') {
  await registration.ready();
  const firstLease = registration.leaseId;
  registration.on('change', (state) => {
    if (weakness === 'registers-once' && (state === 'registering' || registration.leaseId !== firstLease)) registration.close();
  });
  setInterval(() => {
    if (weakness === 'exits-without-registry' && registration.error) throw registration.error;
  }, 500);
}
