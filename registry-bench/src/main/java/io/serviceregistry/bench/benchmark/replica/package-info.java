/** The {@code replicas} command, which loads three voters with simulated read replicas and measures a real one beside them. */
@NullMarked
package io.serviceregistry.bench.benchmark.replica;

import org.jspecify.annotations.NullMarked;
