/** State and services that all commands share: global options, target addresses, credentials, client connections and usage errors. */
@NullMarked
package io.serviceregistry.cli.command.common;

import org.jspecify.annotations.NullMarked;
