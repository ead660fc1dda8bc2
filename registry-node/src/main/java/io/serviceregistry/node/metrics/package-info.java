/**
 * The Prometheus metrics of a node.
 *
 * <p>Only this package depends on Micrometer. Components count events in plain counters, and {@code boot} binds each one to a
 * {@link io.serviceregistry.node.metrics.MetricDefinition}. Values are computed only during a scrape.
 */
@NullMarked
package io.serviceregistry.node.metrics;

import org.jspecify.annotations.NullMarked;
