/**
 * The input files of the checkers: the client history, which is streamed to a file during a run, and the Raft logs that the nodes export
 * afterwards. Their formats are defined in history.proto and in the node's export.proto.
 */
@NullMarked
package io.serviceregistry.bench.robustness.history;

import org.jspecify.annotations.NullMarked;
