'use strict';

const {stream} = require('./builtins');

const WHOLE_BODY_METHODS = ['arrayBuffer', 'blob', 'bytes', 'formData', 'json', 'text'];

/** Returns true for a response of fetch whose body is still to be read. An event stream may be silent from its start. */
function expectsBody(result) {
  const unread = result?.[Symbol.toStringTag] === 'Response' && result.body && !result.bodyUsed;
  return Boolean(unread) && !/^text\/event-stream/i.test(result.headers?.get('content-type'));
}

/**
 * Calls `done` once, with the error that ended the body of a response, if any. The response is not replaced, because a copy
 * would lose its URL and type. A body that the caller does not start to read at once may never be read, and a stream without
 * a length may be endless, so neither is awaited.
 */
function observeBody(response, done) {
  let observed = false;
  for (const name of WHOLE_BODY_METHODS.filter((each) => response[each])) {
    const read = response[name];
    const value = async () => {
      if (observed) return read.call(response);
      observed = true;
      try {
        const content = await read.call(response);
        done();
        return content;
      } catch (error) {
        done(error?.name === 'SyntaxError' ? undefined : error); // a body that is not JSON has still arrived
        throw error;
      }
    };
    Reflect.defineProperty(response, name, {value, configurable: true, writable: true});
  }
  setImmediate(() => {
    if (observed) return;
    observed = true;
    if (!(response.body instanceof ReadableStream && response.body.locked && response.headers.has('content-length'))) done();
    else stream.finished(response.body, (error) => done(isCancellation(error) ? undefined : error));
  });
}

// The progress of a stream is not visible, so a cancellation says nothing about the instance.
const isCancellation = (error) => error?.name === 'AbortError';

module.exports = {expectsBody, observeBody};
