/** Reads resources from backup files. The only package of {@code registryctl} that knows the snapshot format. */
@NullMarked
package io.serviceregistry.cli.apply.backup;

import org.jspecify.annotations.NullMarked;
