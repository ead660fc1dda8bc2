/**
 * The API operations, and the admission control that every request passes. They share a package so that the steps after admission stay
 * package-private, where a protocol server cannot call them directly.
 */
@NullMarked
package io.serviceregistry.node.api.operation;

import org.jspecify.annotations.NullMarked;
