// Registers the service that its argument names. At the end of its input, it ends in the way of that name.
import cluster from 'node:cluster';
import {once} from 'node:events';
import {createServer} from 'node:http';
import {text} from 'node:stream/consumers';
import {Client} from '../../node/index.js';

const service = process.argv[2];
const client = new Client();
const stop = new AbortController();
const fail = () => setImmediate(() => {
  throw new RangeError('secret');
});

async function register() {
  const registration = client.register({service, uri: 'http://127.0.0.1:9'});
  await text(process.stdin);
  return registration;
}

async function serve() {
  client.serve(createServer().listen(0, '127.0.0.1'), {service}, {signal: stop.signal});
  await text(process.stdin);
}

await {
  uncaught: () => serve().then(fail),
  rejection: () => register().then(() => void Promise.reject(new RangeError('secret'))),
  'exit-3': () => register().then(() => process.exit(3)),
  explicit: () => register().then((registration) => registration.closeAsCrashed('no disk & no luck')),
  async 'handler-stops-server'() {
    process.on('uncaughtException', () => stop.abort());
    await serve().then(fail);
  },
  async 'last-worker'() {
    if (cluster.isWorker) await serve().then(fail);
    else [process.exitCode] = await once(cluster.fork(), 'exit');
  },
  async 'exit-code-and-close'() {
    await register();
    process.exitCode = 3;
    await client.close();
  },
  async recovered() {
    await register().then(fail);
    await once(process, 'uncaughtException');
    await new Promise(setImmediate);
    await client.close();
  },
}[service]();
