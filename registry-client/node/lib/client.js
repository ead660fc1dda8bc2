'use strict';

const {passing, trafficRule} = require('./balancer');
const {cluster, events} = require('./builtins');
const {Condition} = require('./condition');
const {currentCrash} = require('./crash');
const {check, checkKeys, checkName, decodeInstance, encodeSpec, parseUrl, splitService} = require('./model');
const {Registration} = require('./registration');
const {Connections, checkKillTimeout, uriOf} = require('./server');
const {Retry, Transport, segment} = require('./transport');
const {View} = require('./view');
const {Replica} = require('./watch');
const {SharedRegistration} = require('./workers');

const LOCAL_CLUSTER = 'http://127.0.0.1:7501,http://127.0.0.1:7502,http://127.0.0.1:7503';
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/;
const MAX_LOOKUP_MS = 10_000;

const variable = (name) => process.env[`REGISTRY_${name}`]?.trim();

function parseNodes(urls, allowed) {
  const nodes = String(urls).split(/[\s,]+/).filter(Boolean).map((text) => parseUrl('urls', text));
  const valid = nodes.length && nodes.every((node) => /^https?:$/.test(node.protocol) && !node.username && !node.search);
  check(valid, 'urls', urls, 'the HTTP URLs of the nodes, such as https://registry-1:7501');
  return nodes.map((node) => {
    check(allowed(node), 'urls', node.href, 'https with a token, CA or key');
    return node.origin + node.pathname.replace(/\/+$/, '');
  });
}

/** A logger that throws must not stop the renewals or a watch. */
function guard(logger) {
  const guarded = (level) => (message) => {
    try {
      logger[level](message);
    } catch (error) {
      process.emitWarning(`The logger failed (${error?.message}) to write: ${message}`);
    }
  };
  return {info: guarded('info'), warn: guarded('warn')};
}

/** @typedef {import('..').Client} DeclaredClient */

/** @implements {DeclaredClient} */
class Client {
  #namespace;
  #transport;
  #registrations = new Set();
  #views = new Set();
  #closed = false;

  /** @param {import('..').ClientOptions} options */
  constructor(options = {}) {
    checkKeys('options', options, ['urls', 'namespace', 'token', 'tokenFile', 'caFile', 'certFile', 'keyFile', 'reportedService', 'logger']);
    const {urls = variable('URLS') || LOCAL_CLUSTER, logger = console, ...texts} = options;
    for (const [name, text] of Object.entries(texts)) check(typeof (text ?? '') === 'string', name, typeof text, 'a string');
    check(typeof logger?.info === 'function' && typeof logger.warn === 'function', 'logger', logger, 'an object with the methods info and warn');
    this.#namespace = options.namespace ?? variable('NAMESPACE') ?? 'default';
    checkName('namespace', this.#namespace);
    const token = options.token || variable('TOKEN');
    const tokenFile = options.tokenFile || (options.token ? '' : variable('TOKEN_FILE'));
    const ca = options.caFile || variable('CA');
    const certFile = options.certFile || variable('CERT');
    const keyFile = options.keyFile || variable('KEY') || certFile;
    check(certFile || !keyFile, 'certFile', certFile, 'the certificate of keyFile');
    const allowed = (node) => node.protocol === 'https:' || !(ca || certFile || ((token || tokenFile) && !LOOPBACK.test(node.hostname)));
    const nodes = parseNodes(urls, allowed);
    const reportedService = options.reportedService || variable('REPORTED_SERVICE') || '';
    checkName('reportedService', reportedService, 0);
    const caFile = ca === 'system' ? '' : ca;
    this.#transport = new Transport(nodes, {token, tokenFile, caFile, certFile, keyFile, reportedService, allowed, logger: guard(logger)});
  }

  register(spec) {
    this.#check(spec?.service, '');
    const registration = new Registration(this.#transport, this.#path(spec.service), spec, () => this.#registrations.delete(registration));
    this.#registrations.add(registration);
    this.#transport.reportedService ||= splitService(spec.service).name;
    return registration;
  }

  async serve(server, spec, options = {}) {
    check(typeof server?.listening === 'boolean', 'server', typeof server, 'an http.Server, such as the result of app.listen()');
    checkKeys('options', options, ['signal']);
    const {signal} = options;
    checkKillTimeout(this.#transport.logger);
    const connections = new Connections(server);
    let registration;
    try {
      if (!server.listening) await events.once(server, 'listening', {signal});
      const changed = new Condition();
      server.once('close', () => changed.notify());
      const complete = {...spec, uri: spec?.uri ?? uriOf(server)};
      registration = (cluster.isWorker ? this.#share(complete) : this.register(complete)).on('change', () => changed.notify());
      await changed.until(() => !server.listening || ['rejected', 'closed'].includes(registration.state), Infinity, signal);
      if (registration.state === 'rejected') throw registration.error;
    } catch (error) {
      if (!signal?.aborted) throw error;
    } finally {
      await (currentCrash() ? registration?.close() : registration?.drain());
      await connections.close(cluster.isWorker);
      await registration?.close();
    }
  }

  view(service, options = {}) {
    checkKeys('options', options, ['selector', 'zone', 'passingOnly']);
    const {selector = '', zone = '', passingOnly = false} = options;
    this.#check(service, selector, passingOnly);
    checkName('zone', zone, 0, 64);
    const {namespace, name} = splitService(service, this.#namespace);
    const query = new URLSearchParams({namespace, services: name, filter: 'all', selector});
    const replica = new Replica(passingOnly, Boolean(selector.trim()));
    const view = new View(this.#transport, service, `/v1/watch?${query}`, replica, zone, () => this.#views.delete(view));
    this.#views.add(view);
    return view;
  }

  async lookup(service, options = {}) {
    checkKeys('options', options, ['selector', 'passingOnly', 'signal']);
    const {selector = '', passingOnly = false, signal} = options;
    const retry = new Retry(this.#transport, `The lookup of ${service}`, signal);
    const deadline = performance.now() + MAX_LOOKUP_MS;
    const decode = ({instances, header}) => instances.map((each) => decodeInstance(each, header));
    for (;;) {
      this.#check(service, selector, passingOnly);
      signal?.throwIfAborted();
      retry.maxTimeoutMs = Math.max(1, deadline - performance.now());
      try {
        const instances = await retry.request('GET', `${this.#path(service)}?${new URLSearchParams({selector})}`, undefined, decode);
        retry.succeeded();
        return passingOnly ? passing(instances) : trafficRule(instances);
      } catch (error) {
        signal?.throwIfAborted();
        const delay = error.transient ? retry.failed(error) : Infinity;
        if (performance.now() + delay >= deadline) throw error;
        await new Condition().until(() => false, delay, signal);
      }
    }
  }

  async close() {
    this.#closed = true;
    await Promise.all([...this.#registrations].map((registration) => registration.close()));
    for (const view of this.#views) view.close();
    this.#transport.close();
  }

  #share(spec) {
    this.#check(spec.service, '');
    const path = this.#path(spec.service);
    const key = `${path} ${encodeSpec(spec).key.instance_id}`;
    const register = (lease) => new Registration(this.#transport, path, spec, () => {}, lease);
    const shared = new SharedRegistration(key, register, this.#transport.logger);
    this.#registrations.add(shared.on('change', () => shared.state === 'closed' && this.#registrations.delete(shared)));
    this.#transport.reportedService ||= splitService(spec.service).name;
    return shared;
  }

  #check(service, selector, passingOnly = false) {
    splitService(service);
    check(typeof passingOnly === 'boolean', 'passingOnly', passingOnly, 'true or false');
    check(typeof selector === 'string', 'selector', selector, "a string such as 'version=2'");
    if (this.#closed) throw new Error('the client is closed');
  }

  #path(service) {
    const {namespace, name} = splitService(service, this.#namespace);
    return `/v1/namespaces/${segment(namespace)}/services/${segment(name)}/instances`;
  }
}

module.exports = {Client};
