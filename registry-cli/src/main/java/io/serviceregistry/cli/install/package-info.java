/** The files of a secure installation, which {@code registryctl cluster init} writes. */
@NullMarked
package io.serviceregistry.cli.install;

import org.jspecify.annotations.NullMarked;
