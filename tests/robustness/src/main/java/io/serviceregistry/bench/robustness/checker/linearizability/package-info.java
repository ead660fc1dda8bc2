/**
 * A black-box linearizability checker that uses only the calls, returns and results of a history, and trusts neither the order of revisions
 * nor log indexes. It implements the search of Wing and Gong with memoization (G. Lowe, "Testing for linearizability", Concurrency and
 * Computation: Practice and Experience 29(4), 2017).
 */
@NullMarked
package io.serviceregistry.bench.robustness.checker.linearizability;

import org.jspecify.annotations.NullMarked;
