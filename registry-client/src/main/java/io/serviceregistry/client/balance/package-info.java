/**
 * Client-side load balancing: chooses the service instance for each call.
 *
 * <p>{@link io.serviceregistry.client.balance.Balancer} filters the instances of a service through stages, and a policy picks one of the
 * remaining candidates. Each part also works on its own and can be replaced by the application. The package is independent of the
 * transport.
 */
@NullMarked
package io.serviceregistry.client.balance;

import org.jspecify.annotations.NullMarked;
