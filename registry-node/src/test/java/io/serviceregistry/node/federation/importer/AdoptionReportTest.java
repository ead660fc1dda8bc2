package io.serviceregistry.node.federation.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.federation.ConfirmHomes;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.testkit.RemoteSamples;
import io.serviceregistry.proto.v1.ListRemotesResponse;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdoptionReportTest {
    private final ListRemotesResponse.Builder response = ListRemotesResponse.newBuilder();

    @Test
    void onlyANamespaceThatCameFromThisClusterIsHandedOver() {
        adopt("ours", "EAST:7401");
        adopt("theirs", "north:7401");
        adopt("unknown", "proxy:7401");
        adopt("passed-on", "east:7401");
        response.addRemotesBuilder().getRemoteBuilder().addHomeNamespaces("passed-on");

        assertThat(AdoptionReport.of(response.build())
                        .toCommand("west", List.of("east:7401"), List.of(RemoteSamples.remote("north"))))
                .isEqualTo(new ConfirmHomes("west", List.of("ours"), List.of("unknown", "passed-on")));
    }

    @Test
    void aFilteredListConfirmsNothing() {
        response.setAdoptedFiltered(true);

        assertThatThrownBy(() -> AdoptionReport.of(response.build())).hasMessageContaining("may not discover");
    }

    @Test
    void aFullListFitsInAResponseButConfirmsNothing() {
        String name = "n".repeat(255);
        for (int i = 0; i < FederationImage.MAX_ADOPTED; i++) {
            adopt(name, "a".repeat(2_048));
        }
        for (int i = 0; i < 16; i++) {
            response.addRemotesBuilder()
                    .getRemoteBuilder()
                    .addAllHomeNamespaces(Collections.nCopies(RemoteCluster.MAX_HOMES, name));
        }

        assertThat(response.build().getSerializedSize()).isLessThan(RemoteConnection.MAX_LISTING_BYTES);
        assertThatThrownBy(() -> AdoptionReport.of(response.build())).hasMessageContaining("than it can record");
    }

    private void adopt(String namespace, String formerAddress) {
        response.addAdoptedNamespacesBuilder().setNamespace(namespace).addFormerAddresses(formerAddress);
    }
}
