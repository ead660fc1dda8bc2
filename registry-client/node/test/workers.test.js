'use strict';

const assert = require('node:assert/strict');
const cluster = require('node:cluster');
const {once} = require('node:events');
const http = require('node:http');
const {Client} = require('..');
const {ScriptedNode} = require('./fixtures');

async function work() {
  const {NODE_URL: urls, VERSION: version} = process.env;
  const stop = new AbortController();
  process.once('SIGTERM', () => stop.abort());
  process.once('SIGUSR2', () => process.exit(1));
  const server = http.createServer((request, response) => response.end()).listen(0, '127.0.0.1');
  await new Client({urls}).serve(server, {service: 'orders', metadata: {version}, ttlMs: 1000}, {signal: stop.signal});
  process.exit();
}

async function supervise(t) {
  const node = await ScriptedNode.start(t);
  const start = async (version) => {
    const worker = cluster.fork({NODE_URL: node.url, VERSION: version});
    t.after(() => worker.process.kill('SIGKILL'));
    await once(worker, 'listening');
    return worker;
  };
  const stop = (worker, signal = 'SIGTERM') => worker.process.kill(signal) && once(worker, 'exit');
  const summary = () => node.writes.map((write) => write.status ?? write.instance?.metadata.version ?? write.method);

  const first = await start('1');
  await node.until(() => node.lease === 1);
  const second = await start('2');
  await stop(await start('follower'));
  await stop(await start('failing follower'), 'SIGUSR2');
  assert.deepEqual(summary(), ['1'], 'a follower writes nothing');

  first.process.kill('SIGSTOP');
  for (let i = 0; i < 3; i++) await once(node, 'request'); // the follower renews the lease
  first.process.kill('SIGCONT');

  await Promise.all([stop(first), node.until(() => node.lease === 2)]);
  assert.equal(node.writes[1].previous_lease_id, '1');
  const last = [await start('3'), await start('3')];
  await Promise.all([stop(second, 'SIGKILL'), node.until(() => node.lease === 3)]);
  assert.deepEqual(summary(), ['1', '2', '3'], 'a stop and a crash of the leader pass the registration on');

  await Promise.all(last.map((worker) => stop(worker)));
  assert.equal(summary().at(-1), 'DELETE');
  assert.ok(summary().includes('REPORTED_STATUS_DRAINING'));
}

if (cluster.isWorker) work();
else require('node:test').test('cluster workers share one registration, and the last ones drain it', supervise);
