/**
 * Serialization of log entries, snapshots and backups. Every value has exactly one encoding, identical on every machine. Unknown content is
 * rejected, never skipped. Only this package converts to and from the log schema.
 */
@NullMarked
package io.serviceregistry.node.codec;

import org.jspecify.annotations.NullMarked;
