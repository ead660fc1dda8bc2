'use strict';

// The address and the shutdown of an HTTP/1.1 or HTTP/2 server.
const {net} = require('./builtins');
const {Condition} = require('./condition');
const {check} = require('./model');

const MAX_SHUTDOWN_MS = 30_000;
const RETIRE_MS = 2000; // for busy callers to get a response that closes their connection
const SWEEP_INTERVAL_MS = 100;
const MIN_KILL_TIMEOUT_MS = 5000;

/** Only warns, because the server works until it is stopped, and the lease of a killed process expires. */
function checkKillTimeout(logger) {
  const {pm_id: pm2, kill_timeout: killTimeout = process.env.PM2_KILL_TIMEOUT} = process.env;
  if (pm2 && !(Number(killTimeout) >= MIN_KILL_TIMEOUT_MS)) {
    logger.warn('PM2 will kill this process before it has finished its requests; start it with --kill-timeout 45000');
  }
}

/** Returns the URI at which a server listens. */
function uriOf(server) {
  const {address, port} = server.address();
  check(port && !['0.0.0.0', '::'].includes(address), 'uri', undefined, 'a URI, unless the server listens on an address that callers can reach');
  return `${'setSecureContext' in server ? 'https' : 'http'}://${net.isIPv6(address) ? `[${address}]` : address}:${port}`;
}

/** Tracks a server's connections, because its own methods miss WebSockets and HTTP/2 sessions. */
class Connections {
  #server;
  #sockets = new Set();
  #sessions = new Set();

  constructor(server) {
    this.#server = server;
    const track = (open) => (each) => open.add(each.once('close', () => open.delete(each)));
    server.on('connection', track(this.#sockets)).on('session', track(this.#sessions));
  }

  /**
   * Closes the server, and destroys the connections that are still open at the time limit. If `stillCalled`, callers have not
   * been sent away, so closing an idle connection at once could fail a request that is just being written.
   */
  async close(stillCalled) {
    const server = this.#server;
    // close() leaves a busy keep-alive connection open, and lets it send further requests. A first listener would change
    // the behavior of an HTTP/2 server.
    const retire = (request, response) => request.httpVersionMajor === 1 && response.setHeader('connection', 'close');
    if (server.listenerCount('request')) server.prependListener('request', retire);
    let closed = false;
    const changed = new Condition();
    (stillCalled ? net.Server.prototype.close : server.close).call(server, () => {
      closed = true;
      changed.notify();
    });
    const start = performance.now();
    while (!closed && performance.now() - start < MAX_SHUTDOWN_MS) {
      for (const session of this.#sessions) session.close();
      if (!stillCalled || performance.now() - start >= RETIRE_MS) server.closeIdleConnections?.();
      await changed.until(() => closed, SWEEP_INTERVAL_MS);
    }
    server.closeAllConnections?.();
    for (const socket of this.#sockets) socket.destroy();
  }
}

module.exports = {Connections, checkKillTimeout, uriOf};
