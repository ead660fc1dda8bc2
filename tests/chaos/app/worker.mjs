// A background job that no probe reaches. It is robust, unless WEAKNESS is worker-crash.
import {Client} from '../../../registry-client/node/index.js';

const registry = new Client();
process.on('SIGTERM', () => process.exit());
setInterval(async () => {
  try {
    await registry.lookup('stock', {signal: AbortSignal.timeout(5000)});
  } catch (error) {
    if (process.env.WEAKNESS === 'worker-crash') throw error;
    console.warn(`The job is postponed: ${error.message}`);
  }
}, 1000);
