/** Clock access and polling with a timeout. No other package of {@code registryctl} reads the system clock. */
@NullMarked
package io.serviceregistry.cli.time;

import org.jspecify.annotations.NullMarked;
