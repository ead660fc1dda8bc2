/**
 * The DNS door: the healthy instances of one namespace as A, AAAA and SRV records, under the names that Consul gives them. Every question
 * is a read of an anonymous caller. The wire format is read and written here, since Netty's codec neither compresses names, nor cuts an
 * answer to a size, nor echoes a question byte for byte.
 */
@NullMarked
package io.serviceregistry.node.dns;

import org.jspecify.annotations.NullMarked;
