'use strict';

const {stream} = require('./builtins');

const MAX_RETAINED_CHUNKS = 8; // fetch reads only one or two before it has a connection

/** A streamed request body whose first chunks are retained, so that the next attempt can start again. */
class Upload {
  /** True if the source has failed, which says nothing about the instance. */
  broken = false;
  #source;
  #retained = []; // the promises of the first reads, including a pending one
  #reads = 0;
  #attempt = 0;

  /** Returns undefined for a body that is no stream, or one that fetch must reject because it has been read. */
  static of(body) {
    return body?.[Symbol.asyncIterator] && !stream.Readable.isDisturbed(body) ? new Upload(body) : undefined;
  }

  constructor(body) {
    body.on?.('error', () => {}); // an error before the first read would be uncaught; that read reports it
    this.#source = body[Symbol.asyncIterator]();
  }

  get replayable() {
    return !this.broken && this.#reads <= MAX_RETAINED_CHUNKS;
  }

  /** Returns the body from its start. The bodies of earlier attempts can read no more. */
  open() {
    return this.#chunks(++this.#attempt);
  }

  async *#chunks(attempt) {
    try {
      for (let index = 0; attempt === this.#attempt; index++) {
        const {done, value} = await (index < this.#reads ? this.#retained[index] : this.#read());
        if (done) return;
        if (value.length !== 0) yield value; // fetch would wait forever after an empty chunk
      }
      throw new Error('the request was sent to another instance');
    } finally {
      if (attempt === this.#attempt && !this.replayable) await this.#source.return?.();
    }
  }

  #read() {
    const retain = ++this.#reads <= MAX_RETAINED_CHUNKS;
    const read = this.#next(retain);
    if (retain) this.#retained.push(read);
    else this.#retained = [];
    return read;
  }

  async #next(copy) {
    try {
      const {done, value} = await this.#source.next();
      return {done, value: copy && !done ? Buffer.from(value) : value}; // the source may reuse its buffer
    } catch (error) {
      this.broken = true;
      throw error;
    }
  }
}

module.exports = {Upload};
