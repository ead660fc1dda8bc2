// Runs in the cluster workers of PM2.
import express from 'express';
import {host, port, relay, serve, store} from './shared.mjs';

const send = (response, [status, body]) => response.status(status).set('x-process', process.pid).send(body);

const app = express()
  .post('/store', async (request, response) => send(response, await store(request, request.query.sha256)))
  .post('/relay', async (request, response) => send(response, await relay(request, request.query)));
await serve(app.listen(port, host));
process.exit(); // the channel to the primary process keeps a worker alive
