// The parts of the contract in ../../frameworks.py that do not depend on the framework.
import {createHash} from 'node:crypto';
import {Client} from '@service-registry/client';

export const {HOST: host, PORT: port, SERVICE: service} = process.env;
const KEEP_ALIVE_MS = 60_000;

const registry = new Client();
export const back = registry.view('back');

/** Returns the status and the body of the response to /store. */
export async function store(request, sha256) {
  const hash = createHash('sha256');
  for await (const chunk of request) hash.update(chunk);
  return hash.digest('hex') === sha256 ? [200, port] : [400, 'wrong checksum'];
}

/** Streams a request to "back", and returns the status and the body of the response. */
export async function relay(request, {sha256, timeout}) {
  const init = {method: 'POST', body: request, headers: {'content-type': 'application/octet-stream'}};
  try {
    const response = await back.fetch(`/store?sha256=${sha256}`, {...init, signal: AbortSignal.timeout(Number(timeout))});
    return [response.status, await response.text()];
  } catch (error) {
    return [502, `${error} ${error.cause}`];
  }
}

export async function serve(server) {
  const stop = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => stop.abort());
  server.keepAliveTimeout = KEEP_ALIVE_MS;
  await registry.serve(server, {service}, {signal: stop.signal});
  await registry.close();
}
