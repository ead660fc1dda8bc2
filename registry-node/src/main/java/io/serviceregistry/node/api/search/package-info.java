/**
 * Queries that scan the catalog across namespaces: instance search, hosts, service health and losses. They read a view that has already been
 * authorized, and skip the services that its caller may not discover.
 */
@NullMarked
package io.serviceregistry.node.api.search;

import org.jspecify.annotations.NullMarked;
