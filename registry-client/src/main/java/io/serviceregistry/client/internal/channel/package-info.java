/** The client's gRPC transport: channels, name resolution, tokens, unary calls, and renewal and watch streams. Has no retry policy. */
@NullMarked
package io.serviceregistry.client.internal.channel;

import org.jspecify.annotations.NullMarked;
