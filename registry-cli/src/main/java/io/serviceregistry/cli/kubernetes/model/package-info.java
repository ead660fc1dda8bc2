/** Immutable Services and EndpointSlices, with the fields that the bridge uses, and their readers. */
@NullMarked
package io.serviceregistry.cli.kubernetes.model;

import org.jspecify.annotations.NullMarked;
