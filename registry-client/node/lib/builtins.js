'use strict';

// Node's own modules. An ES module bundle has no `require`.
module.exports = {
  cluster: /** @type {any} */ (process.getBuiltinModule('node:cluster')),
  crypto: process.getBuiltinModule('node:crypto'),
  diagnostics: process.getBuiltinModule('node:diagnostics_channel'),
  dns: process.getBuiltinModule('node:dns'),
  events: process.getBuiltinModule('node:events'),
  fs: process.getBuiltinModule('node:fs'),
  http: process.getBuiltinModule('node:http'),
  https: process.getBuiltinModule('node:https'),
  net: process.getBuiltinModule('node:net'),
  os: process.getBuiltinModule('node:os'),
  path: process.getBuiltinModule('node:path'),
  stream: process.getBuiltinModule('node:stream'),
  util: process.getBuiltinModule('node:util'),
  workerThreads: process.getBuiltinModule('node:worker_threads'),
};
