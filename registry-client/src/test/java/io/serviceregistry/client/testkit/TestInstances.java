package io.serviceregistry.client.testkit;

import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.StatusOverride;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Creates instances and snapshots of a test service named "payments", as a view would return them. */
public final class TestInstances {

    private static final EffectiveStatus[] STATUSES = EffectiveStatus.values();

    private TestInstances() {}

    /** Returns an UP instance with lease 1, the default weight and no zone. */
    public static Instance up(String id) {
        return up(InstanceSpec.of("default/payments", id, "http://" + id + ":80"));
    }

    /** Returns an UP instance for each id. */
    public static List<Instance> up(String... ids) {
        return Arrays.stream(ids).map(TestInstances::up).toList();
    }

    /** Returns an UP instance with the given spec. */
    public static Instance up(InstanceSpec spec) {
        return instance(spec, 1, EffectiveStatus.UP, null);
    }

    /** Returns {@code count} UP instances with the ids i-0, i-1 and so on. */
    public static List<Instance> up(int count) {
        return IntStream.range(0, count).mapToObj(i -> up("i-" + i)).toList();
    }

    /** Returns instances like {@link #up(int)}, on the loopback port 1, for code that really connects. */
    public static List<Instance> refusing(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> up(InstanceSpec.of("default/payments", "i-" + i, "http://127.0.0.1:1/" + i)))
                .toList();
    }

    /** Returns an UP instance in the given zone. */
    public static Instance inZone(String zone, String id) {
        return up(up(id).spec().withZone(zone));
    }

    /** Returns an UP instance with the given weight. */
    public static Instance weighted(String id, int weight) {
        return up(up(id).spec().withWeight(weight));
    }

    /** Returns a copy of the instance with the next lease id, as after a re-registration. */
    public static Instance registeredAgain(Instance instance) {
        return instance(instance.spec(), instance.leaseId() + 1, instance.status(), instance.override());
    }

    /** Returns a copy of the instance with the given effective status, and the matching reported status if there is one. */
    public static Instance with(EffectiveStatus status, Instance instance) {
        ReportedStatus reported = switch (status) {
            case STARTING -> ReportedStatus.STARTING;
            case DRAINING -> ReportedStatus.DRAINING;
            case OUT_OF_SERVICE -> ReportedStatus.OUT_OF_SERVICE;
            case DOWN -> ReportedStatus.DOWN;
            case UP, WARN, LAPSED, UNRECOGNIZED -> instance.spec().status();
        };
        return instance(instance.spec().withStatus(reported), instance.leaseId(), status, instance.override());
    }

    /** Returns a copy of the instance with an operator's status override. */
    public static Instance overridden(EffectiveStatus status, Instance instance) {
        return instance(
                instance.spec(),
                instance.leaseId(),
                status,
                new StatusOverride(OverrideScope.instance(instance.key()), status, "a reason", "an operator", 0, ""));
    }

    /** Returns a copy of the instance whose lease has expired, but which self-preservation keeps healthy. */
    public static Instance preserved(Instance instance) {
        return retained(instance, true);
    }

    /** Returns a retained instance as the registry lists it beside a live one. */
    public static Instance standby(Instance instance) {
        return retained(instance, false);
    }

    private static Instance retained(Instance instance, boolean healthy) {
        return new Instance(
                instance.spec(),
                1,
                EffectiveStatus.LAPSED,
                true,
                healthy,
                null,
                1,
                1,
                0,
                0,
                ChangeReason.HELD,
                1,
                0,
                null,
                0,
                null);
    }

    /** Returns a random number of instances with a random status, zone (a, b or none) and weight (1 to 1,000). */
    public static List<Instance> generated(int maxCount, RandomGenerator random) {
        return IntStream.range(0, random.nextInt(maxCount + 1))
                .mapToObj(i -> {
                    InstanceSpec spec = up("i-" + i)
                            .spec()
                            .withZone(List.of("a", "b", "").get(random.nextInt(3)))
                            .withWeight(1 + random.nextInt(1_000));
                    return with(STATUSES[random.nextInt(STATUSES.length)], up(spec));
                })
                .toList();
    }

    public static ServiceSnapshot snapshot(Instance... all) {
        return snapshot(List.of(all));
    }

    /** Returns a snapshot of the instances whose source is the registry. */
    public static ServiceSnapshot snapshot(List<Instance> all) {
        return ServiceSnapshot.registry(7, all, EmptyReason.NO_SUCH_SERVICE);
    }

    public static List<String> ids(List<Instance> instances) {
        return instances.stream().map(instance -> instance.key().instanceId()).toList();
    }

    private static Instance instance(
            InstanceSpec spec, long leaseId, EffectiveStatus status, @Nullable StatusOverride override) {
        boolean healthy = status.isHealthy();
        return new Instance(
                spec,
                leaseId,
                status,
                false,
                healthy,
                override,
                1,
                1,
                0,
                0,
                ChangeReason.REGISTERED,
                0,
                0,
                null,
                0,
                null);
    }
}
