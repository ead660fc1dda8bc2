package io.serviceregistry.client.internal.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.NodeRole;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.StatusOverride;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.ServiceKey;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.ZoneKey;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClientInstanceMapperTest {

    private final InstanceSpec ordinary = InstanceSpec.of(new InstanceKey("prod", "payments", "i-1"))
            .withEndpoint("http", "http://10.0.0.7:8080")
            .withEndpoint("admin", "http://10.0.0.7:9090")
            .withMetadata("version", "7")
            .withMetadata("team", "money")
            .withTags(Set.of("blue"))
            .withZone("eu-1")
            .withWeight(250)
            .withStatus(ReportedStatus.STARTING)
            .withChecks(List.of(new Check("db", CheckStatus.WARNING, "slow")))
            .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(5)).withRemoveAfter(Duration.ZERO));
    private final InstanceSpec full = ClientInstanceMapper.spec(
            ClientInstanceMapper.toWire(ordinary.withExclusiveTags(Set.of("primary"))).toBuilder()
                    .addWithheldTags("leader")
                    .build());

    @Test
    void theDeclaredTagsIncludeWithheldOnesAndOmitHeldOnes() {
        assertThat(full.withTags(Set.of("blue", "primary")).withDeclaredTags())
                .isEqualTo(ordinary.withTags(Set.of("blue", "leader")).withExclusiveTags(Set.of("primary")));
    }

    @Test
    void givingUpAClaimLeavesNoOrdinaryTag() {
        InstanceSpec holder = full.withTags(Set.of("blue", "primary"));

        assertThat(holder.withExclusiveTags(Set.of()).tags()).containsExactly("blue");
    }

    @Test
    void theSampleSetsEveryFieldOfASpec() throws ReflectiveOperationException {
        InstanceSpec defaults = InstanceSpec.of(InstanceKey.of("default/other", "i-0"));
        for (RecordComponent field : InstanceSpec.class.getRecordComponents()) {
            assertThat(field.getAccessor().invoke(full))
                    .as(field.getName())
                    .isNotEqualTo(field.getAccessor().invoke(defaults));
        }
    }

    /** A released constructor stays when a field is added, so a method that still calls it would compile and lose the field. */
    @Test
    void eachWithMethodKeepsTheOtherFields() throws ReflectiveOperationException {
        for (RecordComponent field : InstanceSpec.class.getRecordComponents()) {
            for (Method method : InstanceSpec.class.getMethods()) {
                if (method.getName().equalsIgnoreCase("with" + field.getName()) && method.getParameterCount() == 1) {
                    assertThat(method.invoke(full, field.getAccessor().invoke(full)))
                            .as(method.getName())
                            .isEqualTo(full);
                }
            }
        }
        assertThat(full.withEndpoint("", "http://10.0.0.7:80"))
                .usingRecursiveComparison()
                .ignoringFields("endpoints")
                .isEqualTo(full);
    }

    @Test
    void specRoundTrips() {
        assertThat(ClientInstanceMapper.spec(ClientInstanceMapper.toWire(full))).isEqualTo(full);
    }

    @Test
    void leaseWithoutTtlRoundTrips() {
        InstanceSpec endless = full.withLease(LeasePolicy.withoutTtl().withoutRemoval());
        assertThat(ClientInstanceMapper.spec(ClientInstanceMapper.toWire(endless)))
                .isEqualTo(endless);
        assertThat(ClientInstanceMapper.toWire(endless).getLease().getNoTtl()).isTrue();
        assertThat(ClientInstanceMapper.toWire(endless).getLease().getNeverRemove())
                .isTrue();
    }

    @Test
    void mapsEveryInstanceField() {
        Instance instance = ClientInstanceMapper.instance(io.serviceregistry.proto.v1.Instance.newBuilder()
                .setSpec(ClientInstanceMapper.toWire(full))
                .setLeaseId(1)
                .setStatus(io.serviceregistry.proto.v1.EffectiveStatus.EFFECTIVE_STATUS_DRAINING)
                .setHeld(true)
                .setHealthy(true)
                .setOverride(io.serviceregistry.proto.v1.Override.newBuilder()
                        .setStatus(io.serviceregistry.proto.v1.EffectiveStatus.EFFECTIVE_STATUS_DRAINING)
                        .setReason("why")
                        .setOwner("who")
                        .setSetBy("jwt:eva")
                        .setExpiresAtMillis(2))
                .setRegisteredRevision(3)
                .setModifiedRevision(4)
                .setRegisteredAtMillis(5)
                .setModifiedAtMillis(6)
                .setReason(io.serviceregistry.proto.v1.ChangeReason.CHANGE_REASON_OVERRIDDEN)
                .setLapses(7)
                .setRenewals(8)
                .setLeaseRemainingMillis(9)
                .setDeclaredWeight(10)
                .setWarmup(io.serviceregistry.proto.v1.Warmup.newBuilder()
                        .setStartedAtMillis(11)
                        .setDurationMillis(12))
                .build());
        assertThat(instance)
                .hasToString("Instance[spec=" + full + ", leaseId=1, status=DRAINING, held=true, healthy=true,"
                        + " override=StatusOverride[scope=instance " + full.key()
                        + ", status=DRAINING, reason=why, owner=who, expiresAtMillis=2, setBy=jwt:eva],"
                        + " registeredRevision=3, modifiedRevision=4, registeredAtMillis=5, modifiedAtMillis=6,"
                        + " reason=OVERRIDDEN, lapses=7, renewals=8, leaseRemaining=PT0.009S, declaredWeight=10,"
                        + " warmup=Warmup[startedAtMillis=11, duration=PT0.012S]]");
    }

    @Test
    void mapsOverrideScopes() {
        var override = io.serviceregistry.proto.v1.Override.newBuilder().setReason("why");
        var wire = io.serviceregistry.proto.v1.Instance.newBuilder().setSpec(ClientInstanceMapper.toWire(full));
        assertThat(List.of(
                        override.setInstance(ClientRequestMapper.key(full.key()))
                                .build(),
                        override.setService(ServiceKey.newBuilder()
                                        .setNamespace("default")
                                        .setService("payments"))
                                .build(),
                        override.setZone(ZoneKey.newBuilder()
                                        .setNamespace("default")
                                        .setZone("a"))
                                .build(),
                        override.clearScope().build())) // like a scope from a newer schema
                .map(each -> ClientInstanceMapper.instance(
                                wire.setOverride(each).build())
                        .override())
                .extracting(StatusOverride::scope)
                .containsExactly(
                        OverrideScope.instance(full.key()),
                        OverrideScope.service("default", "payments"),
                        OverrideScope.zone("default", "a"),
                        OverrideScope.instance(full.key()));
    }

    @Test
    void absentPartsStayAbsent() {
        Instance instance = ClientInstanceMapper.instance(io.serviceregistry.proto.v1.Instance.getDefaultInstance());
        assertThat(instance.override()).isNull();
        assertThat(instance.leaseRemaining()).isNull();
        UpdateRequest update =
                ClientRequestMapper.update(InstanceUpdate.of(full.key(), 3)).build();
        assertThat(update.hasMetadata()).isFalse();
        assertThat(update.hasChecks()).isFalse();
        assertThat(update.hasWeight()).isFalse();
    }

    @Test
    void conditionsAreSentOnlyWhenGiven() {
        RegisterRequest none =
                ClientRequestMapper.register(full, RegisterCondition.none()).build();
        RegisterRequest absent =
                ClientRequestMapper.register(full, RegisterCondition.ifAbsent()).build();
        RegisterRequest previous = ClientRequestMapper.register(full, RegisterCondition.previousLease(9))
                .build();
        assertThat(none.getConditionCase()).isEqualTo(RegisterRequest.ConditionCase.CONDITION_NOT_SET);
        assertThat(absent.getIfAbsent()).isTrue();
        assertThat(previous.getPreviousLeaseId()).isEqualTo(9);
    }

    @Test
    void mapsReadOptions() {
        ServiceQuery query = ServiceQuery.of("payments");
        assertThat(read(query.withRead(ReadOptions.atLeast(7))))
                .returns(
                        io.serviceregistry.proto.v1.Consistency.CONSISTENCY_AT_LEAST,
                        options -> options.getConsistency())
                .returns(7L, options -> options.getMinRevision());
        assertThat(read(query.withRead(ReadOptions.local(Duration.ofMillis(250)))))
                .returns(io.serviceregistry.proto.v1.Consistency.CONSISTENCY_LOCAL, options -> options.getConsistency())
                .returns(250L, options -> options.getMaxAgeMillis());
    }

    @Test
    void mapsEveryQueryField() {
        ServiceQuery query = ServiceQuery.of("payments")
                .inNamespace("prod")
                .withFilter(InstanceFilter.ALIVE)
                .withSelector("!canary")
                .withPreferredZone("eu-1", 3)
                .withLimit(20)
                .withPageToken("token")
                .withoutLeaseState();
        assertThat(ClientRequestMapper.discover(query, ClusterChoice.DEFAULT))
                .isEqualTo(DiscoverRequest.newBuilder()
                        .setNamespace("prod")
                        .setService("payments")
                        .setFilter(io.serviceregistry.proto.v1.InstanceFilter.INSTANCE_FILTER_ALIVE)
                        .setSelector("!canary")
                        .setPreferredZone("eu-1")
                        .setMinInZone(3)
                        .setLimit(20)
                        .setPageToken("token")
                        .setWithoutLeaseState(true)
                        .setRead(ClientRequestMapper.read(ReadOptions.linearizable()))
                        .build());
    }

    @Test
    void omitsMinInZoneWithoutAPreferredZone() {
        DiscoverRequest plain = ClientRequestMapper.discover(ServiceQuery.of("payments"), ClusterChoice.DEFAULT);
        assertThat(plain.getMinInZone()).as("rejected without a zone").isZero();
        assertThat(plain.getWithoutLeaseState()).isFalse();
        assertThat(ClientRequestMapper.discover(
                                ServiceQuery.of("payments").withPreferredZone("eu-1"), ClusterChoice.DEFAULT)
                        .getMinInZone())
                .isEqualTo(1);
        assertThatThrownBy(() -> ServiceQuery.of("payments").withPreferredZone("", 2))
                .hasMessage("minInstances: 2 (expected: 1 without a zone)");
        assertThatThrownBy(() -> ServiceQuery.of("payments").withPreferredZone("eu-1", 0))
                .hasMessage("minInstances: 0 (expected: > 0)");
        assertThatThrownBy(() -> ServiceQuery.of("payments").withLimit(-1)).hasMessage("limit: -1 (expected: >= 0)");
    }

    @Test
    void mapsEveryDiscoverResponseField() {
        DiscoverResponse response = DiscoverResponse.newBuilder()
                .setService("payments")
                .setHeld(true)
                .setTotal(9)
                .setMatching(7)
                .setSpilledOver(true)
                .setNextPageToken("next")
                .build();
        ServiceInstances emptyPage = ClientResponseMapper.instances(response);
        assertThat(emptyPage.service()).isEqualTo("payments");
        assertThat(emptyPage.held()).isTrue();
        assertThat(emptyPage.total()).isEqualTo(9);
        assertThat(emptyPage.matching()).isEqualTo(7);
        assertThat(emptyPage.spilledOver()).isTrue();
        assertThat(emptyPage.nextPageToken()).isEqualTo("next");
        assertThat(emptyPage.whyEmpty()).as("a later page").isEmpty();
        assertThat(ClientResponseMapper.instances(response.toBuilder()
                                .setEmptyReason(io.serviceregistry.proto.v1.EmptyReason.EMPTY_REASON_FILTERED_OUT)
                                .build())
                        .whyEmpty())
                .contains(EmptyReason.FILTERED_OUT);
        assertThat(ClientResponseMapper.instances(
                                response.toBuilder().setEmptyReasonValue(99).build())
                        .whyEmpty())
                .as("a reason of a later version")
                .contains(EmptyReason.UNRECOGNIZED);
    }

    @Test
    void everyConstantOfTheSchemaHasAPublicName() {
        assertAllNamed(
                EnumMappings.EFFECTIVE_STATUS,
                io.serviceregistry.proto.v1.EffectiveStatus.values(),
                EffectiveStatus.UNRECOGNIZED);
        assertAllNamed(
                EnumMappings.REPORTED_STATUS,
                io.serviceregistry.proto.v1.ReportedStatus.values(),
                ReportedStatus.UNRECOGNIZED);
        assertAllNamed(
                EnumMappings.CHANGE_REASON,
                io.serviceregistry.proto.v1.ChangeReason.values(),
                ChangeReason.UNRECOGNIZED);
        assertAllNamed(EnumMappings.NODE_ROLE, io.serviceregistry.proto.v1.NodeRole.values(), NodeRole.UNRECOGNIZED);
        assertAllNamed(
                EnumMappings.RENEWAL_STATUS,
                io.serviceregistry.proto.v1.RenewalStatus.values(),
                RenewalStatus.UNRECOGNIZED);
        assertAllNamed(
                EnumMappings.CHECK_STATUS, io.serviceregistry.proto.v1.CheckStatus.values(), CheckStatus.UNRECOGNIZED);
    }

    @Test
    void rejectsAnUnrecognizedEnumConstant() {
        assertThatThrownBy(() -> ClientInstanceMapper.toWire(full.withStatus(ReportedStatus.UNRECOGNIZED)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("ReportedStatus: UNRECOGNIZED");
    }

    private static io.serviceregistry.proto.v1.ReadOptions read(ServiceQuery query) {
        DiscoverRequest request = ClientRequestMapper.discover(query, ClusterChoice.DEFAULT);
        return request.getRead();
    }

    private static <W extends Enum<W>, P extends Enum<P>> void assertAllNamed(
            EnumMapping<W, P> table, W[] constants, P fallback) {
        Arrays.stream(constants)
                .filter(constant -> !constant.name().endsWith("_UNSPECIFIED")
                        && !constant.name().equals("UNRECOGNIZED"))
                .forEach(constant ->
                        assertThat(table.toPublic(constant)).as(constant.name()).isNotEqualTo(fallback));
        assertThat(table.toPublic(constants[constants.length - 1])).isEqualTo(fallback);
    }
}
