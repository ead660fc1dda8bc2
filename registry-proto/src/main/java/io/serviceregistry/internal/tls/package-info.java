/** Reads PEM files and verifies servers, for the client, the health checks and the links to remote clusters. */
@NullMarked
package io.serviceregistry.internal.tls;

import org.jspecify.annotations.NullMarked;
