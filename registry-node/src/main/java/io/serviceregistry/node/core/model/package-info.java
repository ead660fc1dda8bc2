/**
 * The registry's domain model: instances, leases, status overrides and settings. These are immutable values that implement their own rules
 * and their contribution to the state digest.
 */
@NullMarked
package io.serviceregistry.node.core.model;

import org.jspecify.annotations.NullMarked;
