/**
 * TLS to the nodes. The JDK does the handshakes and judges the chains; this package keeps the roots current, and says in words why a
 * connection did not come about. Nothing here falls back to plaintext.
 */
@NullMarked
package io.serviceregistry.client.internal.tls;

import org.jspecify.annotations.NullMarked;
