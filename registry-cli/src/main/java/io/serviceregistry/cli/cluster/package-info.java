/** Combines the status of all nodes into one report: the leader, each member's health, and whether all have the same state. */
@NullMarked
package io.serviceregistry.cli.cluster;

import org.jspecify.annotations.NullMarked;
