// Sends calls with fetch. ../adapters.py describes the commands. The argument is the path of the library.
import {createInterface} from 'node:readline';

const {Client} = await import(process.argv[2]);

async function consume(response, read) {
  if (read === 'none') return '';
  if (read === 'all') return response.text();
  let text = '';
  for await (const chunk of response.body) {
    text += Buffer.from(chunk);
    if (read === 'first') return text[0];
  }
  return text;
}

class Session {
  async connect({urls, service, adapter, direct}) {
    this.client = new Client({urls});
    const view = direct ? undefined : this.client.view(service);
    await view?.ready();
    if (direct) this.fetch = (path, init) => fetch(direct + path, init);
    else if (adapter === 'fetch') this.fetch = (path, init) => view.fetch(path, init);
    else this.fetch = (path, init) => view.call(({uri}) => fetch(uri + path, init), {signal: init.signal});
  }

  async send({path, headers, timeout, size, upload, follow, cancel, read}) {
    const controller = new AbortController();
    if (cancel) setTimeout(() => controller.abort(), cancel * 1000);
    const signal = cancel ? controller.signal : AbortSignal.timeout(timeout * 1000);
    const content = 'x'.repeat(size);
    const post = size && {method: 'POST', body: upload ? new Response(content).body : content, duplex: 'half'};
    try {
      const response = await this.fetch(path, {headers, signal, redirect: follow ? 'follow' : 'manual', ...post});
      const {status, type, redirected, url} = response;
      return {status, type, redirected, url: new URL(url).pathname, body: await consume(response, read)};
    } catch (error) {
      return {error: error.name};
    }
  }

  close = () => this.client.close();
}

const sessions = {};
createInterface({input: process.stdin})
  .on('line', async (line) => {
    const {number, session, name, args} = JSON.parse(line);
    try {
      console.log(JSON.stringify({number, result: await (sessions[session] ??= new Session())[name](args)}));
    } catch (error) {
      console.log(JSON.stringify({number, error: error.stack}));
    }
  })
  .on('close', () => process.exit());
