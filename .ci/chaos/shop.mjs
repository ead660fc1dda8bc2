// Calls the service "stock" for each request. With FLAW=lookup, it asks the registry each time instead of keeping a view.

import {createServer} from 'node:http';
import {Client} from '../../registry-client/node/index.js';

const registry = new Client();
const stock = registry.view('stock');

async function callStock() {
  const signal = AbortSignal.timeout(2000);
  if (process.env.FLAW !== 'lookup') return stock.fetch('/', {signal});
  const [node] = process.env.REGISTRY_URLS.split(',');
  const {instances} = await (await fetch(`${node}/discover/stock`, {signal})).json();
  return fetch(instances[0].address, {signal});
}

createServer(async (request, response) => {
  try {
    response.end(await (await callStock()).text());
  } catch (error) {
    response.writeHead(502).end(`stock: ${error.message}`);
  }
}).listen(8080);
process.once('SIGTERM', () => process.exit());
