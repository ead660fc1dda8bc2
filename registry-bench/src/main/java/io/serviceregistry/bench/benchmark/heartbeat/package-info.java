/** Measures how long heavy workloads of other callers delay lease renewals. */
@NullMarked
package io.serviceregistry.bench.benchmark.heartbeat;

import org.jspecify.annotations.NullMarked;
