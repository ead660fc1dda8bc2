'use strict';

// Node's own modules. An ES module bundle has no `require`, and Node.js before 20.16 has no `getBuiltinModule`.
module.exports = {
  cluster: /** @type {any} */ (process.getBuiltinModule?.('node:cluster') ?? require('node:cluster')),
  crypto: process.getBuiltinModule?.('node:crypto') ?? require('node:crypto'),
  diagnostics: process.getBuiltinModule?.('node:diagnostics_channel') ?? require('node:diagnostics_channel'),
  dns: process.getBuiltinModule?.('node:dns') ?? require('node:dns'),
  events: process.getBuiltinModule?.('node:events') ?? require('node:events'),
  fs: process.getBuiltinModule?.('node:fs') ?? require('node:fs'),
  http: process.getBuiltinModule?.('node:http') ?? require('node:http'),
  https: process.getBuiltinModule?.('node:https') ?? require('node:https'),
  net: process.getBuiltinModule?.('node:net') ?? require('node:net'),
  os: process.getBuiltinModule?.('node:os') ?? require('node:os'),
  path: process.getBuiltinModule?.('node:path') ?? require('node:path'),
  stream: process.getBuiltinModule?.('node:stream') ?? require('node:stream'),
  util: process.getBuiltinModule?.('node:util') ?? require('node:util'),
};
