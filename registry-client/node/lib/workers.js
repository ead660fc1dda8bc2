'use strict';

const {crypto, events, fs, net, os, path} = require('./builtins');
const {Condition} = require('./condition');
const {currentCrash} = require('./crash');

const MAX_SETTLE_MS = 2000; // for a pending registration, whose lease the successor needs
const MAX_ELECTION_MS = 500;
const POLL_INTERVAL_MS = 20;

/** The keys in use in this process. Clients of different registries may have the same one. */
const keys = new Set();

const pause = () => new Condition().until(() => false, POLL_INTERVAL_MS);

/** Returns the address of a local socket for the workers of one primary process. Except for a file, it vanishes with its process. */
function socketAddress(key) {
  const name = `registry-${crypto.createHash('sha256').update(`${process.ppid} ${key}`).digest('hex').slice(0, 24)}`;
  return {linux: `\0${name}`, win32: `\\\\.\\pipe\\${name}`}[process.platform] ?? path.join(os.tmpdir(), name);
}

/**
 * One registration for the cluster workers that share a port. It cannot be left to the primary process, which PM2 owns.
 *
 * The worker that listens on a local socket is the leader. It registers the instance, and sends the lease id to the others. They
 * renew that lease too, so it survives a blocked leader. If the leader stops or crashes, another worker takes the socket, and
 * replaces the registration in one write with its own specification. A worker that stops drains the instance only if no leader is left.
 */
class SharedRegistration extends events.EventEmitter {
  state = 'registering';
  error;
  #key;
  #address;
  #register;
  #logger;
  #current; // this worker's registration, if it knows a lease or is the leader
  #leaseId = '';
  #followers = new Set(); // their sockets, while this worker is the leader
  #crash = ''; // its reason
  #changed = new Condition();
  #leaving = false;
  #running;
  #drained;

  /** @param register starts a registration, given the lease that it replaces (`previous`) or shares (`shared`) */
  constructor(key, register, logger) {
    super();
    while (keys.has(key)) key += '+';
    keys.add((this.#key = key));
    this.#address = socketAddress(key);
    this.#register = register;
    this.#logger = logger;
    this.#running = this.#run();
  }

  /** Leaves the instance to the other workers, or drains it if there are none. */
  drain() {
    return (this.#drained ??= this.#leave());
  }

  async close() {
    this.#crash ||= currentCrash();
    await this.drain();
    await (this.#crash ? this.#current?.closeAsCrashed(this.#crash) : this.#current?.close());
    this.state = 'closed';
    this.emit('change');
  }

  async #leave() {
    this.#leaving = true;
    this.#changed.notify();
    await this.#running;
    keys.delete(this.#key);
    for (const deadline = performance.now() + MAX_ELECTION_MS; performance.now() < deadline; await pause()) {
      if (await this.#hasLeader()) return this.#replace(undefined);
    }
    if (!this.#crash) await this.#current?.drain();
  }

  async #run() {
    while (!this.#leaving) {
      // Without `exclusive`, the primary process would listen for all workers.
      const server = net.createServer().listen({path: this.#address, exclusive: true});
      const error = await events.once(server, 'listening').then(() => undefined, (failure) => failure);
      if (error?.code === 'EADDRINUSE') {
        await this.#follow();
      } else {
        if (error) this.#logger.warn(`The cluster workers cannot share a registration, and will replace each other: ${error.message}`);
        await this.#lead(server);
      }
    }
  }

  async #lead(server) {
    const followers = this.#followers;
    const announce = (socket) => socket.write(`${this.#leaseId}\n`);
    server.on('error', () => {}); // a follower that was not accepted connects again
    server.on('connection', (socket) => {
      followers.add(socket.on('error', () => {}).on('close', () => followers.delete(socket)).resume());
      announce(socket);
    });
    if (!this.#leaving) this.#own(this.#leaseId, () => followers.forEach(announce));
    await this.#changed.until(() => this.#leaving);
    await this.#changed.until(() => this.#current?.state !== 'registering', MAX_SETTLE_MS);
    server.close();
    for (const socket of followers) socket.destroySoon();
  }

  /** Naming the previous lease continues its warm-up. */
  #own(previous, onLease) {
    const registration = this.#replace(this.#register({previous, isLast: () => !this.#leaving && !this.#followers.size}));
    registration.on('change', (state) => {
      if (state === 'replaced' && registration.leaseId === previous && !this.#leaving) {
        this.#own('', onLease); // the previous leader crashed before it had announced its lease
      } else if (state === 'registered') {
        this.#leaseId = registration.leaseId;
        onLease();
      } else if (state === 'rejected') {
        this.error = registration.error;
        this.state = state;
        this.emit('change');
      }
      this.#changed.notify();
    });
  }

  async #follow() {
    let text = '';
    /** @type {any} */
    let failure;
    const socket = net.connect(this.#address).setEncoding('latin1');
    socket.on('error', (error) => (failure = error)).on('close', () => this.#changed.notify());
    socket.on('data', (chunk) => {
      const lines = (text + chunk).split('\n');
      text = lines.pop() ?? '';
      this.#share(lines.at(-1));
    });
    await this.#changed.until(() => socket.destroyed || this.#leaving);
    socket.destroy();
    if (failure?.code === 'ECONNREFUSED' && this.#address.startsWith('/')) fs.rmSync(this.#address, {force: true}); // left by a crash
    if (failure) await pause();
  }

  #share(leaseId) {
    if (!leaseId || leaseId === this.#leaseId) return;
    this.#leaseId = leaseId;
    // Only the leader registers again after the lease is lost.
    this.#replace(this.#register({shared: leaseId})).once('change', () => this.#replace(undefined));
  }

  #hasLeader() {
    const socket = net.connect(this.#address);
    return events.once(socket, 'connect').then(() => true, () => false).finally(() => socket.destroy());
  }

  #replace(registration) {
    this.#current?.removeAllListeners('change').release();
    return (this.#current = registration);
  }
}

module.exports = {SharedRegistration};
