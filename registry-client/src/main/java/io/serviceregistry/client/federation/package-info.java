/** The settings and the status of the links from a cluster to remote clusters. */
@NullMarked
package io.serviceregistry.client.federation;

import org.jspecify.annotations.NullMarked;
