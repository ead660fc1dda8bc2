/**
 * What security costs, and what it spares other callers. Every figure is a ratio of runs that take turns, on clusters that are
 * started here, on loopback. Nothing in this package can be aimed at another address.
 */
@NullMarked
package io.serviceregistry.bench.security;

import org.jspecify.annotations.NullMarked;
