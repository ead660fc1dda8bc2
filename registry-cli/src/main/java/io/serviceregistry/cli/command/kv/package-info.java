/** The commands of the key-value store, including the import and export in the format of Consul. */
@NullMarked
package io.serviceregistry.cli.command.kv;

import org.jspecify.annotations.NullMarked;
