/**
 * Optional Micrometer metrics for the client library.
 *
 * <p>{@link io.serviceregistry.client.metrics.RegistryClientMetrics} binds the metrics of a client, and {@link
 * io.serviceregistry.client.metrics.ServiceViewMetrics} those of one view. Only this package depends on Micrometer and no other package
 * depends on it, so applications can omit Micrometer. Other metrics libraries can get the same data from
 * {@link io.serviceregistry.client.RegistryClient#stats()} and {@link io.serviceregistry.client.CallObserver}.
 */
@NullMarked
package io.serviceregistry.client.metrics;

import org.jspecify.annotations.NullMarked;
