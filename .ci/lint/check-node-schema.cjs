// Tests cluster-config/node.schema.json with Ajv: it must accept every sample configuration, and reject typical mistakes.
const assert = require('node:assert');
const fs = require('node:fs');
const Ajv = require('ajv');
const yaml = require('js-yaml');

// Editors show patternErrorMessage, which is no keyword of JSON Schema.
const validate = new Ajv({strictTypes: false, keywords: ['patternErrorMessage']}).compile(require('../../cluster-config/node.schema.json'));
const accept = (name, config) => assert(validate(config), `${name}: ${JSON.stringify(validate.errors)}`);

const samples = fs.readdirSync('cluster-config', {recursive: true})
  .filter(file => file.endsWith('.yaml') && !file.startsWith('helm/'))
  .flatMap(file => yaml.loadAll(fs.readFileSync(`cluster-config/${file}`, 'utf8'))
    .map(document => [file, document?.data?.['node.yaml'] ? yaml.load(document.data['node.yaml']) : document]))
  .filter(([, config]) => config?.cluster || config?.node);
assert(samples.length > 0, 'found no sample configuration');
samples.forEach(([file, config]) => accept(file, config));

for (const text of [
  'lease:', 'lease: {tick: , grace: 1m30s}', 'kv: {enabled: Yes, max-keys: "1_000", max-size: 1.5Mi}', 'log: {level: WARN}',
  'tls: {mode: false}', 'dns: {domain: [a, b], port: ""}', 'node: {id: 1}', 'insecure: true', 'cluster: {members: [{id: a, host: b}]}',
]) accept(text, yaml.load(text));

for (const text of [
  'leases: {}', 'lease: {tik: 5ms}', 'lease: {tick: 50}', 'kv: {enabled: maybe}', 'kv: {max-size: 1TB}', 'dns: {port: 0}',
  'log: {level: loud}', 'tls: {mode: true}', 'node: {id: [a]}', 'cluster: {members: [{id: a, grpc: "a:1"}]}',
]) assert(!validate(yaml.load(text)), `the schema accepts ${text}`);

console.log(`check-node-schema: ${samples.length} sample configurations are valid`);
