/**
 * Routes each namespace to its home cluster. {@link HomeRouter} remembers and rechecks the homes, {@link HomeCursor} follows the redirects
 * of one call or handle, and each {@link ClusterConnection} holds the state that is valid in only one cluster.
 */
@NullMarked
package io.serviceregistry.client.internal.route;

import org.jspecify.annotations.NullMarked;
