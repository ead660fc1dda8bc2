/** The invitation files with which two clusters are linked, and the status of the links on all nodes. */
@NullMarked
package io.serviceregistry.cli.federation;

import org.jspecify.annotations.NullMarked;
