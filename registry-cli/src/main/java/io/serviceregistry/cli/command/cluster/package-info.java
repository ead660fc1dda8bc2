/** Commands that inspect a cluster, change its membership, run a local cluster, and inject faults. */
@NullMarked
package io.serviceregistry.cli.command.cluster;

import org.jspecify.annotations.NullMarked;
