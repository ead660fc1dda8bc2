/**
 * What fleets of Eureka's and Consul's clients take of a cluster. The load sends what those clients send, and leaves most
 * answers unread: it shares the machine with what it measures.
 */
@NullMarked
package io.serviceregistry.bench.doors;

import org.jspecify.annotations.NullMarked;
