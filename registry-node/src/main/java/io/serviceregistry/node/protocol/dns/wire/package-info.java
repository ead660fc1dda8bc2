/** The DNS wire format (RFC 1035): parsing and encoding of messages, names and records, and the grammar of the names in a served domain. */
@NullMarked
package io.serviceregistry.node.protocol.dns.wire;

import org.jspecify.annotations.NullMarked;
