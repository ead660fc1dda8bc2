import 'reflect-metadata';
import {buffer} from 'node:stream/consumers';
import {HttpModule, HttpService} from '@nestjs/axios';
import {Controller, Dependencies, Module, Post, Req, Res} from '@nestjs/common';
import {NestFactory} from '@nestjs/core';
import {firstValueFrom} from 'rxjs';
import {back, host, port, serve, store} from './shared.mjs';

const send = (response, [status, body]) => response.status(status).set('x-process', process.pid).send(body);

class Routes {
  constructor(http) {
    this.http = http;
  }

  async store(request, response) {
    send(response, await store(request, request.query.sha256));
  }

  async relay(request, response) {
    const {sha256, timeout} = request.query;
    const body = await buffer(request); // `call` would not repeat a request with a stream
    const headers = {'content-type': 'application/octet-stream'};
    const config = {params: {sha256}, headers, responseType: 'text', signal: AbortSignal.timeout(Number(timeout))};
    try {
      const {status, data} = await back.call(({uri}) => firstValueFrom(this.http.post(`${uri}/store`, body, config)));
      send(response, [status, data]);
    } catch (error) {
      send(response, [error.response?.status ?? 502, String(error)]);
    }
  }
}

class Application {}

// The decorators are applied as functions, so that the file needs no compiler.
for (const route of ['store', 'relay']) {
  Post(route)(Routes.prototype, route, Object.getOwnPropertyDescriptor(Routes.prototype, route));
  Req()(Routes.prototype, route, 0);
  Res()(Routes.prototype, route, 1);
}
Dependencies(HttpService)(Routes);
Controller()(Routes);
Module({imports: [HttpModule], controllers: [Routes]})(Application);

const app = await NestFactory.create(Application);
await app.listen(port, host);
await serve(app.getHttpServer());
await app.close();
