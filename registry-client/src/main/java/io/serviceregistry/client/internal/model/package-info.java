/** Converts between the public client types and protobuf messages. */
@NullMarked
package io.serviceregistry.client.internal.model;

import org.jspecify.annotations.NullMarked;
