import Fastify from 'fastify';
import {host, port, relay, serve, store} from './shared.mjs';

const send = (reply, [status, body]) => reply.code(status).header('x-process', process.pid).send(body);

const app = Fastify();
app.addContentTypeParser('*', (request, payload, done) => done(null, payload));
app.post('/store', async ({body, query}, reply) => send(reply, await store(body, query.sha256)));
app.post('/relay', async ({body, query}, reply) => send(reply, await relay(body, query)));
await app.listen({host, port});
await serve(app.server);
await app.close();
