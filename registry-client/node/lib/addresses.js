'use strict';

const {dns} = require('./builtins');

/** The order in which the addresses of one URL are tried: that of the system, with the latest failure last. */
class AddressOrder {
  #failed = [];

  avoid(address) {
    this.#failed = [...this.#failed.filter((each) => each !== address), address];
  }

  /** Returns the addresses in order, and forgets those that the host no longer has. */
  sort(found) {
    this.#failed = this.#failed.filter((address) => found.some((each) => each.address === address));
    return [...found].sort((a, b) => this.#failed.indexOf(a.address) - this.#failed.indexOf(b.address));
  }
}

/**
 * Chooses and remembers the IP address of one attempt. Node.js itself skips an address that does not accept the connection, but not one
 * that accepts it and then hangs.
 */
class Route {
  #order;
  #address;

  constructor(order) {
    this.#order = order;
  }

  /** The `lookup` option of a request. */
  lookup = (host, options, callback) => {
    dns.lookup(host, {...options, all: true}, (error, found) => {
      if (error) return callback(error);
      const sorted = this.#order.sort(found);
      this.#address = sorted[0].address;
      return options.all ? callback(null, sorted) : callback(null, sorted[0].address, sorted[0].family);
    });
  };

  onSocket(socket) {
    const remember = () => {
      this.#address = socket.remoteAddress;
    };
    if (socket.connecting) socket.once('connect', remember);
    else remember();
  }

  failed() {
    if (this.#address) this.#order.avoid(this.#address);
  }
}

module.exports = {AddressOrder, Route};
