/**
 * The Java client of the service registry: registration with automatic lease renewal, service discovery and traffic control.
 *
 * <p>{@link io.serviceregistry.client.RegistryClient} is the entry point. All types are immutable or thread-safe unless documented
 * otherwise, and none exposes gRPC or protobuf types. All public types outside {@code io.serviceregistry.client.internal} are API.
 */
@NullMarked
package io.serviceregistry.client;

import org.jspecify.annotations.NullMarked;
