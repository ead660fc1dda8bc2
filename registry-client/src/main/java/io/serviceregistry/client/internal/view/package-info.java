/** Live views of services: snapshots built from watches, which survive a registry outage and, with a cache directory, a process restart. */
@NullMarked
package io.serviceregistry.client.internal.view;

import org.jspecify.annotations.NullMarked;
