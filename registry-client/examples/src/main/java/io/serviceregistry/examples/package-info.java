/**
 * Two example services that find each other through the registry: an order service, and the payment service that it calls. Each command
 * runs as its own process, and its class shows on one screen how to embed the client.
 */
@NullMarked
package io.serviceregistry.examples;

import org.jspecify.annotations.NullMarked;
