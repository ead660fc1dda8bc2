/**
 * Values and change events of the catalog domain: instances, health checks and status overrides. They are immutable, and implement
 * their own rules and their contribution to the state digest.
 */
@NullMarked
package io.serviceregistry.node.core.catalog;

import org.jspecify.annotations.NullMarked;
