// Calls services through @grpc/grpc-js-xds. xds.py describes the commands.
const readline = require('node:readline');
const grpc = require('@grpc/grpc-js');
require('@grpc/grpc-js-xds').register();

const clients = new Map();

function call(name, deadlineSeconds) {
  if (!clients.has(name)) clients.set(name, new grpc.Client(`xds:///${name}`, grpc.credentials.createInsecure()));
  const options = {deadline: Date.now() + 1000 * deadlineSeconds};
  const metadata = new grpc.Metadata({waitForReady: deadlineSeconds >= 60});
  return new Promise(resolve => {
    clients.get(name).makeUnaryRequest('/interop.Backend/Identify', Buffer.from, String, '', metadata, options, (error, port) => {
      if (error) console.error(`${name}: ${error.message}`);
      resolve(error ? grpc.status[error.code] : port);
    });
  });
}

async function main() {
  for await (const line of readline.createInterface({input: process.stdin})) {
    const [name, count, deadlineSeconds] = line.split(' ');
    const outcomes = [];
    while (outcomes.length < Number(count)) outcomes.push(await call(name, Number(deadlineSeconds)));
    console.log('ok', ...outcomes);
  }
}

main();
