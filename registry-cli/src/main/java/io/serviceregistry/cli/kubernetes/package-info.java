/** The two-way Kubernetes bridge: starts its threads, reports its health, and purges its copies. */
@NullMarked
package io.serviceregistry.cli.kubernetes;

import org.jspecify.annotations.NullMarked;
