'use strict';

const between = (min, max) => min + Math.random() * (max - min);

/** Lets tasks wait for a change of state. */
class Condition {
  #waiters = new Set();

  notify() {
    for (const waiter of this.#waiters) waiter();
  }

  /**
   * Resolves once `predicate` is true, or after the timeout. Rejects if the signal is aborted.
   * @returns {Promise<void>}
   */
  until(predicate, timeoutMs = Infinity, signal) {
    return new Promise((resolve, reject) => {
      const finish = () => {
        clearTimeout(timer);
        this.#waiters.delete(test);
        signal?.removeEventListener('abort', finish);
        if (signal?.aborted) reject(signal.reason);
        else resolve();
      };
      const test = () => (signal?.aborted || predicate()) && finish();
      const timer = timeoutMs < Infinity ? setTimeout(finish, Math.max(0, timeoutMs)) : undefined;
      this.#waiters.add(test);
      signal?.addEventListener('abort', finish);
      test();
    });
  }
}

/** Emits `change`. An exception of a listener must not stop the renewals or the watch. */
function emitChange(emitter, value, logger) {
  try {
    emitter.emit('change', value);
  } catch (error) {
    logger.warn(`A change listener failed: ${error?.stack ?? error}`);
  }
}

module.exports = {Condition, between, emitChange};
