#!/usr/bin/env node
// Registers an instance and watches a service. docs/reference/client-libraries.md has the environment variables.

import {once} from 'node:events';
import {Client} from '../../node/index.js'; // '@service-registry/client' if the library is installed

async function run(service, id, uri, watched) {
  const stopped = Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);
  const client = new Client();
  try {
    client.view(watched).on('change', (instances) => {
      console.log(`instances of ${watched}: [${instances.map((each) => `${each.id} ${each.uri}`).join(', ')}]`);
    });
    const registration = client.register({service, id, uri, ttlMs: Number(process.env.REGISTRY_TTL_MILLIS || 15_000)});
    registration.on('change', (state) => console.log(state === 'closed' ? 'deregistered' : `${state} with lease ${registration.leaseId}`));
    await Promise.race([registration.ready(), stopped]);
    await stopped;
  } finally {
    await client.close();
  }
}

if (process.argv.length === 6) {
  const [service, id, uri, watched] = process.argv.slice(2);
  await run(service, id, uri, watched).catch((error) => {
    console.log(`failed: ${error.message}`);
    process.exitCode = 1;
  });
} else {
  console.log('usage: client.mjs SERVICE INSTANCE_ID URI WATCHED_SERVICE');
  process.exitCode = 2;
}
