// The service "status" of the Compose demo. It responds with the instances of the Java service "payment", and logs their changes.

import {createServer} from 'node:http';
import {Client} from '../../node/index.js'; // '@service-registry/client' if the library is installed

const registry = new Client();
const payment = registry.view('payment');
payment.on('change', (instances) => console.log(`instances of payment: [${instances.map(({id}) => id).join(', ')}]`));

const server = createServer((request, response) => {
  response.setHeader('content-type', 'application/json').end(JSON.stringify({stale: payment.stale, payment: payment.instances}));
});
const stop = new AbortController();
process.once('SIGTERM', () => stop.abort());
await registry.serve(server.listen(8080), {service: 'status', uri: 'http://status:8080'}, {signal: stop.signal});
await registry.close();
