'use strict';

// Tells a crash from a planned stop, and reports it while the process exits.
const {Worker} = require('./builtins').workerThreads;

const PLANNED_EXIT_CODES = [0, 129, 130, 143]; // success, and the codes with which shells report SIGHUP, SIGINT and SIGTERM
const MAX_REPORT_MS = 5000;

/**
 * The event loop of an exiting process has stopped, so a worker thread sends the requests. Its code is text, because a bundle has
 * no file to load. It stores 1 as the result of a deregistration if the cluster has recorded the crash, and 2 if it has not.
 */
const WORKER = `
const {deregistrations, results} = require('node:worker_threads').workerData;
const send = (url, options) => new Promise((resolve) => {
  const request = require(url.startsWith('https:') ? 'node:https' : 'node:http').request(url, {...options, method: 'DELETE'});
  request.on('response', async (response) => resolve(await require('node:stream/consumers').json(response).catch(() => ({}))));
  request.setTimeout(2000, () => request.destroy()).on('error', () => resolve({})).end();
});
deregistrations.forEach(async ({urls, options, path, crashQuery}, index) => {
  for (let attempt = 0; ; attempt++) {
    const url = urls[attempt % urls.length] + path;
    let response = await send(url + crashQuery, options);
    if (response.reason === 'INVALID_FIELD') response = await send(url, options);
    const gone = ['INSTANCE_NOT_FOUND', 'LEASE_UNKNOWN', 'LEASE_REPLACED'].includes(response.reason);
    if (response.header || gone) {
      Atomics.store(results, index, response.reason_recorded || gone ? 1 : 2);
      return Atomics.notify(results, index);
    }
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
});`;

/** Functions that take the reason of a crash, and return the deregistration that reports it, if any. */
const reporters = new Set();
let uncaught = '';

/** Names only the type, because the message may have secrets. If the process is still running in the next turn, it has recovered. */
function onUncaught(error) {
  uncaught = `uncaught ${error?.constructor?.name ?? error}`;
  setImmediate(() => setImmediate(() => (uncaught = ''))); // the promises that a handler has settled may continue only after the first
}

/** Returns the reason for which the process is failing, or an empty string. */
function currentCrash(code = process.exitCode) {
  return uncaught || (PLANNED_EXIT_CODES.includes(Number(code ?? 0)) ? '' : `exit code ${code}`);
}

function onExit(code) {
  const reason = currentCrash(code);
  const reports = reason ? [...reporters].map((reporter) => reporter(reason)).filter(Boolean) : [];
  if (!reports.length) return;
  const results = new Int32Array(new SharedArrayBuffer(4 * reports.length));
  const deadline = performance.now() + MAX_REPORT_MS;
  try {
    new Worker(WORKER, {eval: true, execArgv: [], workerData: {deregistrations: reports.map((each) => each.request), results}}).unref();
    reports.forEach((_, index) => Atomics.wait(results, index, 0, Math.max(0, deadline - performance.now())));
  } catch {
    // The process may not start threads. The error that has ended it must stay visible.
  }
  reports.forEach(({done}, index) => done({removed: results[index] > 0, recorded: results[index] === 1}));
}

/** Calls the reporter if the process exits with a failure. Returns a function that removes it. */
function onCrash(reporter) {
  if (!reporters.size) process.on('uncaughtExceptionMonitor', onUncaught).on('exit', onExit);
  reporters.add(reporter);
  return () => {
    reporters.delete(reporter);
    if (!reporters.size) process.off('uncaughtExceptionMonitor', onUncaught).off('exit', onExit);
  };
}

module.exports = {currentCrash, onCrash};
