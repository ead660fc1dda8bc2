// Test driver for eureka-js-client and node-consul. driver.py describes the commands.
const readline = require('node:readline');
const { promisify } = require('node:util');
const Consul = require('consul');
const { Eureka } = require('eureka-js-client');

// Standard output is reserved for responses.
console.log = console.info = console.debug = console.error;

const kinds = {
  async 'eureka-js-client'(port, service, host, registry, ttl) {
    const eureka = new Eureka({
      instance: {
        app: service,
        vipAddress: service,
        instanceId: `${host}:${service}:${port}`,
        hostName: host,
        ipAddr: host,
        port: { $: port, '@enabled': true },
        dataCenterInfo: { '@class': 'com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo', name: 'MyOwn' },
        leaseInfo: { renewalIntervalInSecs: 1, durationInSecs: Number(ttl) },
      },
      eureka: {
        serviceUrls: { default: registry.split(',').map((url) => `${url}apps/`) },
        heartbeatInterval: 1000,
        registryFetchInterval: 1000,
        fetchMetadata: false,
      },
    });
    await promisify(eureka.start).call(eureka);
    return {
      find: (name) => eureka.getInstancesByAppId(name).map((found) => `${found.hostName}:${found.port.$}`),
      stop: () => promisify(eureka.stop).call(eureka),
    };
  },

  // Uses a watch, and so can look up only its own service.
  async 'node-consul'(port, service, host, registry, ttl) {
    const url = new URL(registry);
    const consul = new Consul({ host: url.hostname, port: url.port });
    const id = `${service}-${port}`;
    await consul.agent.service.register({ id, name: service, address: host, port, check: { ttl: `${ttl}s` } });
    const log = (error) => console.error(`node-consul: ${error}`);
    let report = 'pass';
    const heartbeat = setInterval(() => consul.agent.check[report](`service:${id}`).catch(log), 1000);
    let entries = [];
    const watch = consul.watch({ method: consul.health.service, options: { service, passing: true } });
    watch.on('change', (now) => (entries = now)).on('error', log);
    return {
      find: () => entries.map(({ Service }) => `${Service.Address}:${Service.Port}`),
      healthy: (yes) => (report = yes === 'yes' ? 'pass' : 'fail'),
      maintenance: (yes) => consul.agent.service.maintenance({ id, enable: yes === 'yes' }),
      stop() {
        watch.end();
        clearInterval(heartbeat);
        return consul.agent.service.deregister(id);
      },
    };
  },
};

async function obey() {
  const clients = new Map();
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [port, command, first, ...more] = line.split(' ');
    try {
      let found = [];
      if (command === 'start') clients.set(port, await kinds[first](Number(port), ...more));
      else if (command === 'find') found = clients.get(port).find(first);
      else await clients.get(port)[command](first);
      process.stdout.write(`ok ${found.join(' ')}\n`);
    } catch (error) {
      console.error(error);
      process.stdout.write(`failed ${JSON.stringify(String(error))}\n`);
    }
  }
}

obey();
