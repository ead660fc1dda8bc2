/**
 * The DNS API: serves the healthy instances as A, AAAA and SRV records, under Consul-compatible names. Every query is a
 * read by an anonymous caller. The wire format is implemented by this project, because Netty's codec does not compress names, truncate a
 * response to a size, or echo a question byte for byte.
 */
@NullMarked
package io.serviceregistry.node.protocol.dns;

import org.jspecify.annotations.NullMarked;
