package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.api.view.FederatedCatalog;

/**
 * The catalogs that the DNS server reads.
 *
 * @param clusterId the id of the local cluster, which a name may contain instead of the datacenter
 */
public record DnsCatalogs(CatalogReadSource local, FederatedCatalog federation, String clusterId) {}
