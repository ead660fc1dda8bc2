'use strict';

// CommonJS, so that `import` and `require` share one copy. index.d.ts documents the API.
const {Client} = require('./lib/client');
const {RegistryError} = require('./lib/model');

module.exports = {Client, RegistryError};
