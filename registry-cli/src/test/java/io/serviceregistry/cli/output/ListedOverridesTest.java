package io.serviceregistry.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.proto.v1.ListOverridesResponse;
import io.serviceregistry.proto.v1.Override;
import org.junit.jupiter.api.Test;

/** Tests how the overrides of a response are described, including those of a newer schema. */
class ListedOverridesTest {
    @Test
    void describesEveryKnownScopeAndOmitsTheOthers() {
        var page = ListOverridesResponse.newBuilder();
        page.addOverridesBuilder()
                .getInstanceBuilder()
                .setNamespace("shop")
                .setService("web")
                .setInstanceId("w1");
        page.addOverridesBuilder().getServiceBuilder().setNamespace("shop").setService("web");
        page.addOverridesBuilder().setReason("a scope from a newer schema");
        page.addOverridesBuilder().getZoneBuilder().setNamespace("shop").setZone("a");
        page.addOverridesBuilder().getGroupBuilder().setAllNamespaces(true).setHost("10.0.0.7");

        assertThat(ListedOverrides.of(page.build()))
                .map(override -> ListedOverrides.selection(override).toString())
                .containsExactly(
                        "instance shop/web/w1", "service shop/web", "zone shop/a", "all namespaces on host 10.0.0.7");
    }

    @Test
    void anUnsetOrUnknownStatusIsUnrecognized() {
        assertThat(ListedOverrides.status(Override.getDefaultInstance())).isEqualTo(EffectiveStatus.UNRECOGNIZED);
        assertThat(ListedOverrides.status(
                        Override.newBuilder().setStatusValue(99).build()))
                .isEqualTo(EffectiveStatus.UNRECOGNIZED);
    }
}
