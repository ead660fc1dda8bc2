/** Logback configuration and log formats, for a node process and for an embedded registry. */
@NullMarked
package io.serviceregistry.node.boot.logging;

import org.jspecify.annotations.NullMarked;
