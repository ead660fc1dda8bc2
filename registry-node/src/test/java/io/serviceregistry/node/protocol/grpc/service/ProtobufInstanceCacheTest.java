package io.serviceregistry.node.protocol.grpc.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.ChangeSetReplay;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomLog;
import io.serviceregistry.node.testkit.RandomLog.LogEntry;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.proto.v1.Instance;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class ProtobufInstanceCacheTest {
    @Test
    void everyCachedEncodingMatchesItsView() {
        SeededProperty.check(ProtobufInstanceCacheTest.class, 5, seed -> {
            ProtobufInstanceCache encoded = new ProtobufInstanceCache();
            StateMachineDriver registry = new StateMachineDriver();
            RandomLog log = new RandomLog(seed);
            AuthorizedReadView former = view(registry);
            int compared = 0;
            for (int i = 0; i < 200; i++) {
                LogEntry entry = log.next(registry.image());
                registry.apply(entry.header(), entry.commands());
                compared += compare(encoded, view(registry));
                compare(encoded, former); // a reader with a stale view
                former = view(registry);
            }
            assertThat(compared).isGreaterThan(100);
        });
    }

    @Test
    void cacheSizeIsBounded() {
        ProtobufInstanceCache small = new ProtobufInstanceCache(1_000);
        StateMachineDriver registry = StateMachineDriver.started();
        for (int i = 0; i < 50; i++) {
            registry.register("a/i-" + i);
            compare(small, view(registry));
        }
        // Each instance takes more than 200 bytes.
        assertThat(small.size()).isBetween(1, 4);
    }

    @Test
    void encodingReflectsOverrideAndSelfPreservation() {
        ProtobufInstanceCache encoded = new ProtobufInstanceCache();
        StateMachineDriver registry = StateMachineDriver.started();
        registry.register("a/i");
        AuthorizedReadView from = view(registry);
        InstanceView plain = instances(from).get(0);
        StatusOverride drain = new StatusOverride(
                OverrideScope.of(plain.instance().key()), DeclaredInstanceStatus.DRAINING, "", "", 0);

        assertThat(read(encoded.withoutLease("", plain)).getHeld()).isFalse();
        assertThat(read(encoded.withoutLease("", new InstanceView(plain.instance(), null, true)))
                        .getHeld())
                .isTrue();
        assertThat(read(encoded.withoutLease("", new InstanceView(plain.instance(), drain, false)))
                        .hasOverride())
                .isTrue();
        assertThat(read(encoded.withoutLease("", plain)).hasOverride()).isFalse();
    }

    @Test
    void encodingReportsWhetherTheInstanceIsHealthy() {
        ProtobufInstanceCache encoded = new ProtobufInstanceCache();
        StateMachineDriver registry = StateMachineDriver.started();
        registry.register("a/i");
        registry.advance(Fixtures.TTL_MILLIS);
        registry.expireAll();
        AuthorizedReadView from = view(registry);
        InstanceView lapsed = instances(from).get(0);
        StatusOverride drain = new StatusOverride(
                OverrideScope.of(lapsed.instance().key()), DeclaredInstanceStatus.DRAINING, "", "", 0);

        assertThat(read(encoded.withoutLease("", lapsed)).getHealthy()).isFalse();
        assertThat(read(encoded.withoutLease("", new InstanceView(lapsed.instance(), null, true)))
                        .getHealthy())
                .isTrue();
        assertThat(read(encoded.withoutLease("", new InstanceView(lapsed.instance(), drain, true)))
                        .getHealthy())
                .isFalse();
    }

    @Test
    void encodesAnInstanceOnce() {
        ProtobufInstanceCache encoded = new ProtobufInstanceCache();
        StateMachineDriver registry = StateMachineDriver.started();
        registry.register("a/i");
        AuthorizedReadView from = view(registry);
        InstanceView instance = instances(from).get(0);
        encoded.withoutLease("", instance);
        int kept = encoded.size();
        encoded.withoutLease("", instance);

        assertThat(encoded.size()).isEqualTo(kept).isEqualTo(1);
    }

    private static int compare(ProtobufInstanceCache encoded, AuthorizedReadView from) {
        List<InstanceView> instances = instances(from);
        for (InstanceView instance : instances) {
            assertThat(read(encoded.withoutLease("", instance))).isEqualTo(InstanceProtoMapper.withoutLease(instance));
        }
        return instances.size();
    }

    private static Instance read(ByteString bytes) {
        try {
            return Instance.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    private static List<InstanceView> instances(AuthorizedReadView from) {
        return List.copyOf(ChangeSetReplay.catalog(from.view().image()).values());
    }

    private static AuthorizedReadView view(StateMachineDriver registry) {
        return new AuthorizedReadView(new CatalogView(registry.image()), OptionalLong.empty(), Permissions.NONE);
    }
}
