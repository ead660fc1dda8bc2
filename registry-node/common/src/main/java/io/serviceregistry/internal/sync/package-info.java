/** The reconciler that copies instances between two systems, shared by the bridges in the node and in registryctl. It is not API. */
@NullMarked
package io.serviceregistry.internal.sync;

import org.jspecify.annotations.NullMarked;
