/**
 * Runs a cluster of node processes on this machine: manages its files, and starts, stops, kills, pauses and resumes its nodes.
 *
 * <p>Nodes outlive the command that started them. A process is signalled only if its pid, start time and command line all identify it as a
 * node that registryctl started.
 */
@NullMarked
package io.serviceregistry.cli.local;

import org.jspecify.annotations.NullMarked;
