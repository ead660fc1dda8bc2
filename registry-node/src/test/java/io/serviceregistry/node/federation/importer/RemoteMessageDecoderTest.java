package io.serviceregistry.node.federation.importer;

import static io.serviceregistry.node.federation.importer.MirrorFixture.NAMESPACE;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.proto.v1.Instance;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests enum values that a later release may add. {@link WatchStreamApplierTest} tests invalid messages. */
class RemoteMessageDecoderTest {
    private static final int UNKNOWN = 99;

    @Test
    void anUnknownStatusIsNotHealthyEvenInSelfPreservation() {
        List<Consumer<Instance.Builder>> changes = List.of(
                it -> it.setStatusValue(UNKNOWN),
                it -> it.getSpecBuilder().setStatusValue(UNKNOWN),
                it -> it.getSpecBuilder().getChecksBuilder(0).setStatusValue(UNKNOWN),
                it -> it.getOverrideBuilder().setStatusValue(UNKNOWN));
        for (Consumer<Instance.Builder> change : changes) {
            assertThat(decode(change).status()).isEqualTo(EffectiveStatus.DOWN);
        }
        for (Consumer<Instance.Builder> change : changes.subList(1, changes.size())) {
            InstanceView preserved = decode(change.andThen(
                    it -> it.setHeld(true).setStatus(InstanceProtoMapper.status(EffectiveStatus.LAPSED))));
            assertThat(preserved.status()).isEqualTo(EffectiveStatus.LAPSED);
            assertThat(preserved.isOffered()).isFalse();
        }
    }

    @Test
    void aProbeOfAnUnknownKindIsOmittedAndItsResultStillCounts() {
        InstanceView view = decode(
                it -> it.getSpecBuilder().getChecksBuilder(0).getProbeBuilder().setKindValue(UNKNOWN));

        assertThat(view.instance().spec().checks()).containsExactly(new HealthCheck("http", CheckStatus.PASSING, ""));
        assertThat(view.isOffered()).isTrue();
    }

    private static InstanceView decode(Consumer<Instance.Builder> change) {
        HealthCheck check = new HealthCheck("http", CheckStatus.PASSING, "", Fixtures.probe("/"), 0, 0);
        Instance.Builder message =
                InstanceProtoMapper.withoutLease(
                        MirrorFixture.instance(Fixtures.spec("orders/a").withChecks(List.of(check))))
                        .toBuilder();
        change.accept(message);
        return RemoteMessageDecoder.instance(NAMESPACE, message.build());
    }
}
