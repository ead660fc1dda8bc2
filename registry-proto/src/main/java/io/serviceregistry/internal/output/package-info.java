/** Diagnostic output that never blocks the thread that produces it. Shared by the node, the client and the CLI; not a public API. */
@NullMarked
package io.serviceregistry.internal.output;

import org.jspecify.annotations.NullMarked;
