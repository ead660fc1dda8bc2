/** Read-only views of the state. They are immutable, created after each log entry, and thread-safe. */
@NullMarked
package io.serviceregistry.node.core.view;

import org.jspecify.annotations.NullMarked;
