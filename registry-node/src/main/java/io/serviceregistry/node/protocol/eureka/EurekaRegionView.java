package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.api.view.AuthorizedNamespaceView;
import io.serviceregistry.node.protocol.eureka.model.EurekaRegion;

/**
 * The instances of one cluster that a Eureka read includes.
 *
 * @param sinceMillis the registry time of that cluster from which a delta reports changes
 */
record EurekaRegionView(EurekaRegion region, AuthorizedNamespaceView view, long sinceMillis) {
    static EurekaRegionView local(AuthorizedNamespaceView view) {
        return new EurekaRegionView(
                EurekaRegion.LOCAL, view, view.from().state().timeMillis() - EurekaQuery.DELTA_RETENTION_MILLIS);
    }
}
