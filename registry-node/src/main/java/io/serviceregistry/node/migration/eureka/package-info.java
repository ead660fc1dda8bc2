/** Replicates the registry's instances to real Eureka servers, and imports their instances at the start of each leader term. */
@NullMarked
package io.serviceregistry.node.migration.eureka;

import org.jspecify.annotations.NullMarked;
