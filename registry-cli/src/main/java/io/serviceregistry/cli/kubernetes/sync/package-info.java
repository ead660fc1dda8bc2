/** The code that both directions of the Kubernetes bridge share: their event loop and their use of the reconciler. */
@NullMarked
package io.serviceregistry.cli.kubernetes.sync;

import org.jspecify.annotations.NullMarked;
