// Charges ten orders a second at xds:///payment, and prints which instances charged them. The program contains no code
// of the registry: gRPC finds the instances through the file in GRPC_XDS_BOOTSTRAP. See docs/guides/xds.md.
//
//   node client.js [TARGET]
const {randomUUID} = require('node:crypto');
const path = require('node:path');
const grpc = require('@grpc/grpc-js');
const protoLoader = require('@grpc/proto-loader');
require('@grpc/grpc-js-xds').register();

const schema = protoLoader.loadSync(path.join(__dirname, '../src/main/proto/examples/v1/payment.proto'));
const {PaymentService} = grpc.loadPackageDefinition(schema).examples.v1;
const payments = new PaymentService(process.argv[2] ?? 'xds:///payment', grpc.credentials.createInsecure());

let charged = new Map();
let errors = [];

function charge() {
  payments.charge({orderId: randomUUID(), amountCents: 100}, {deadline: Date.now() + 5000}, (error, response) => {
    if (error) errors.push(error);
    else charged.set(response.chargedBy, (charged.get(response.chargedBy) ?? 0) + 1);
  });
}

function report() {
  const orders = [...charged.values()].reduce((sum, count) => sum + count, errors.length);
  const cause = errors.length ? ` (${errors.at(-1).message})` : '';
  const instances = [...charged].map(entry => entry.join(' ')).sort().join(', ');
  console.log(`orders ${orders}, failed ${errors.length}${cause} | ${instances || 'none charged'}`);
  charged = new Map();
  errors = [];
}

setInterval(charge, 100);
setInterval(report, 2000);
// In a container the program is process 1, for which signals have no default action.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit());
