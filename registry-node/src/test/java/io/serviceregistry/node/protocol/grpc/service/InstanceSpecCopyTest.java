package io.serviceregistry.node.protocol.grpc.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.api.message.InstanceSpecProtoMapper;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.codec.CommandCodec;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.ExclusiveTags;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.lang.reflect.RecordComponent;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fails if any code that copies an instance spec in the node loses a field, including one that is added later. */
class InstanceSpecCopyTest {
    private static final InstanceSpec DEFAULTS =
            InstanceSpec.builder(Fixtures.key("other/i-0")).build();
    private static final InstanceSpec FULL = InstanceSpec.builder(Fixtures.key("payments/i-1"))
            .endpoints(List.of(new Endpoint("http", "http://10.0.0.7:80")))
            .metadata(Fixtures.metadata("version", "2"))
            .tags(List.of("canary"))
            .zone("a")
            .weight(7)
            .status(DeclaredInstanceStatus.STARTING)
            .checks(List.of(Fixtures.check("disk", CheckStatus.PASSING)))
            .ttlMillis(20_000)
            .removeAfterMillis(30_000)
            .origin(new ProtocolSpecificData("eureka", "{}"))
            .exclusive(ExclusiveTags.of(List.of("primary"), List.of("Primary")))
            .build();

    @Test
    void theSampleSetsEveryFieldAndEachChangesTheFingerprint() throws ReflectiveOperationException {
        RecordComponent[] fields = InstanceSpec.class.getRecordComponents();
        for (RecordComponent field : fields) {
            InstanceSpec.Builder changed = FULL.toBuilder();
            InstanceSpec.Builder.class
                    .getMethod(field.getName(), field.getType())
                    .invoke(changed, field.getAccessor().invoke(DEFAULTS));

            assertThat(changed.build())
                    .as("the sample without %s", field.getName())
                    .isNotEqualTo(FULL);
            assertThat(new Fingerprint(0).add(changed.build()).value())
                    .as("the fingerprint without %s", field.getName())
                    .isNotEqualTo(new Fingerprint(0).add(FULL).value());
        }
    }

    @Test
    void builderAndValidationKeepEveryField() {
        assertThat(InstanceValidator.spec("instance", FULL.toBuilder())).isEqualTo(FULL);
    }

    @Test
    void thePublicSchemaKeepsEveryFieldButTheOrigin() {
        InstanceSpec.Builder received =
                InstanceSpecProtoMapper.fromSchema("instance", InstanceSpecProtoMapper.toSchema(FULL));

        assertThat(received.origin(FULL.origin()).build()).isEqualTo(FULL);
    }

    @Test
    void anEmptyMessageGetsTheDefaultsOfThePublicApi() {
        var empty =
                io.serviceregistry.proto.v1.InstanceSpec.newBuilder().setKey(InstanceProtoMapper.key(DEFAULTS.key()));

        assertThat(InstanceSpecProtoMapper.fromSchema("instance", empty.build()).build())
                .isEqualTo(DEFAULTS.toBuilder()
                        .ttlMillis(15_000)
                        .removeAfterMillis(60_000)
                        .build());
    }

    @Test
    void theLogKeepsEveryField() {
        LoggedCommand command = LoggedCommand.internal(Fixtures.register(FULL));

        assertThat(CommandCodec.fromProto(CommandCodec.toProto(command))).isEqualTo(command);
    }

    @Test
    void updatesAndARestoreKeepEveryOtherField() {
        StateMachineDriver registry = StateMachineDriver.started();

        registry.register(Fixtures.register(FULL.withWeight(1)));
        registry.apply(Fixtures.updateWeight("payments/i-1", 0, FULL.weight()));
        registry.apply(Fixtures.report("payments/i-1", "disk", CheckStatus.WARNING, "nearly full"));
        registry.restart();

        InstanceSpec restored = new CatalogView(BackupRestorer.of(registry.image()))
                .find(FULL.key())
                .orElseThrow()
                .instance()
                .spec();

        assertThat(restored.checks()).extracting(HealthCheck::status).containsExactly(CheckStatus.WARNING);
        assertThat(restored.withChecks(FULL.checks())).isEqualTo(FULL);
    }
}
