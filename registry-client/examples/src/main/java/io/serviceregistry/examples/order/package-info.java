/**
 * An example service that calls another one. It discovers the instances through the registry, and keeps calling them during a registry
 * outage.
 */
@NullMarked
package io.serviceregistry.examples.order;

import org.jspecify.annotations.NullMarked;
