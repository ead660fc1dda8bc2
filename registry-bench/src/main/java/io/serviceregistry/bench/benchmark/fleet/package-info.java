/** The fleet benchmark: thousands of clients with connections of their own, while the servers start, fail and restart. */
@NullMarked
package io.serviceregistry.bench.benchmark.fleet;

import org.jspecify.annotations.NullMarked;
