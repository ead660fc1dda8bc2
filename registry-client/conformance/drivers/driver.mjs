// Drives the Node.js library. ../sessions.py describes the commands.
import dns from 'node:dns';
import {once} from 'node:events';
import {request as httpRequest} from 'node:http';
import {createInterface} from 'node:readline';
import {Readable} from 'node:stream';
import {text} from 'node:stream/consumers';
import {Client} from '../../node/index.js';

const logger = {info() {}, warn: console.warn};

const systemLookup = dns.lookup;
Object.assign(dns, {
  lookup(host, options, callback) {
    if (host !== 'balancers.test') return systemLookup(host, options, callback);
    return setImmediate(callback, null, ['127.0.0.2', '127.0.0.3'].map((address) => ({address, family: 4})));
  },
});

async function* chunks(body) {
  for (let start = 0; start < body.length; start += 1000) yield Buffer.from(body.slice(start, start + 1000));
}

class Session {
  /** @type {Client} */ client = Object();
  /** @type {import('../../node/index.js').Registration} */ registration = Object();
  /** @type {import('../../node/index.js').View} */ view = Object();

  connect({urls, namespace, token_file: tokenFile, ca_file: caFile, cert_file: certFile, key_file: keyFile}) {
    this.client = new Client({urls, namespace, tokenFile, caFile, certFile, keyFile, logger});
  }

  register({service, uri, ttl, warmup, exclusive_tags: exclusiveTags, ...spec}) {
    this.registration = this.client.register({service, uri, exclusiveTags, ...spec, ttlMs: ttl && ttl * 1000, warmupMs: warmup && warmup * 1000});
  }

  watch({service, passing_only: passingOnly, ...options}) {
    this.view = this.client.view(service, {...options, passingOnly});
  }

  update = (changes) => this.registration.update(changes);
  state = () => [this.registration.state, this.registration.leaseId];
  instances = () => this.view.instances.map(({id}) => id);
  tags = () => Object.fromEntries(this.view.instances.map(({id, tags}) => [id, tags.join(' ')]));
  stale = () => this.view.stale;
  lookup = async ({service, selector, passing_only: passingOnly}) => (await this.client.lookup(service, {selector, passingOnly})).map(({id}) => id);
  crash = ({reason}) => this.registration.closeAsCrashed(reason);
  close = () => this.client.close();

  choose({count, failing = '', hanging}) {
    const counts = {};
    for (let i = 0; i < count; i++) {
      const {instance, failed, succeeded} = this.view.choose();
      counts[instance.id] = (counts[instance.id] ?? 0) + 1;
      if (failing.split(' ').includes(instance.id)) failed();
      else if (instance.id !== hanging) succeeded();
    }
    return counts;
  }

  async call({body, stream, header = '', timeout}) {
    const init = {method: body ? 'POST' : 'GET', body: stream ? chunks(body) : body, headers: {note: header}};
    const response = await this.view.fetch('/', {...init, signal: timeout && AbortSignal.timeout(timeout * 1000)});
    if (!response.ok) throw new Error(`HTTP ${response.status}: ${await response.text()}`);
    return response.text();
  }

  async call_function({body, stream, once: onlyOnce, throw: throws}) {
    const source = stream && Readable.from(chunks(body));
    const send = async ({uri}) => {
      if (throws) throw new Error('unknown');
      const request = httpRequest(uri, {method: 'POST'});
      if (source) source.pipe(request);
      else request.end(body);
      return (await once(request, 'response'))[0];
    };
    return text(await this.view.call(send, {repeat: !onlyOnce}));
  }

  measure({count}) {
    const start = performance.now();
    for (let i = 0; i < count; i++) this.view.choose().succeeded();
    return ((performance.now() - start) * 1e6) / count;
  }
}

const sessions = {};
createInterface({input: process.stdin})
  .on('line', async (line) => {
    const {number, session, name, args} = JSON.parse(line);
    try {
      console.log(JSON.stringify({number, result: await (sessions[session] ??= new Session())[name](args)}));
    } catch (error) {
      console.log(JSON.stringify({number, error: `${error.message} ${error.cause ?? ''}`}));
    }
  })
  .on('close', () => process.exit());
