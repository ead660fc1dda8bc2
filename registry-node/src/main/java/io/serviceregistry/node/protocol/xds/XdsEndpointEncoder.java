package io.serviceregistry.node.protocol.xds;

import static io.serviceregistry.node.protocol.xds.XdsMessageWriter.message;

import com.google.protobuf.ByteString;
import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.core.catalog.InstanceView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;

/**
 * Encodes the instances of a service as a {@code ClusterLoadAssignment}. gRPC clients reject a whole assignment for one host name, repeated
 * address or overflowing weight, so an instance that would cause this is omitted.
 *
 * <p>Only healthy instances are listed: if too few of the listed ones were healthy, Envoy would balance over all of them, and so undo
 * a drain. gRPC ignores the weights of endpoints, and Envoy by default those of localities. So both are set, and for gRPC the instances of a zone
 * form one locality for each weight. For Envoy they do not, because it reopens the connections of an instance whose locality changes.
 *
 * <p>gRPC identifies a priority by its localities. So the name of a locality depends only on its own group, and not on its priority or on
 * whether it is stale: a client then keeps its connections when the priorities shift.
 */
final class XdsEndpointEncoder {
    /** Maximum number of localities for the weights in one zone. gRPC runs a load balancer for each. */
    static final int MAX_WEIGHT_CLASSES = 16;

    /** Maximum size of the localities of an assignment. gRPC clients fail the whole stream on a message above 4 MiB. */
    static final int MAX_BYTES = 4_000_000;

    /** Upper bounds on the encoded size of a locality without its region, zone, metadata and endpoints, and on the framing of an endpoint. */
    private static final int LOCALITY_BYTES = 64;

    private static final int FRAMING_BYTES = 2;

    /** The {@code Metadata} of a locality from a stale mirror. */
    private static final ByteString STALE = message()
            .add(
                    XdsField.METADATA_BY_FILTER,
                    XdsMessageWriter.entry("io.serviceregistry", XdsMessageWriter.flag("stale")))
            .toByteString();

    /**
     * Instances of one cluster, sorted by id so that every node encodes the same bytes.
     *
     * @param region the name of the cluster, or empty to omit it
     * @param stale true if the instances come from a stale mirror
     */
    record Group(String region, boolean stale, List<XdsMember> members) {}

    /** The parts of a group in the order in which clients fail over. Those that are not empty get consecutive priorities. */
    private enum Tier {
        NEAR,
        LIVE,
        /** Expired instances that self-preservation retains, and that {@link TrafficRule} excludes. */
        PRESERVED
    }

    /** The properties of an instance that determine its tier and its locality. */
    private record Placement(String zone, int weight, boolean preserved, boolean tls) {}

    private record Locality(String zone, String subZone) {
        static final Comparator<Locality> ORDER =
                Comparator.comparing(Locality::zone).thenComparing(Locality::subZone);
    }

    private final XdsCounters counters;

    XdsEndpointEncoder(XdsCounters counters) {

        this.counters = counters;
    }

    /** Returns an assignment without endpoints. */
    static XdsResource empty(String name) {
        return XdsResource.of(XdsResourceType.ENDPOINTS, message().add(XdsField.ASSIGNMENT_CLUSTER, name));
    }

    /** Returns true if the assignment of a name has no endpoints. */
    static boolean isEmpty(String name, XdsResource assignment) {
        return assignment.bytes().size()
                == XdsResource.encode(XdsResourceType.ENDPOINTS, message().add(XdsField.ASSIGNMENT_CLUSTER, name))
                        .size();
    }

    /** Returns the assignment for a client in the given zone. {@code groups} are in failover order. */
    XdsResource encode(XdsResourceName name, String zone, boolean forEnvoy, List<Group> groups) {
        Map<XdsOmission, List<InstanceView>> omitted = new EnumMap<>(XdsOmission.class);
        BiConsumer<XdsOmission, InstanceView> omit = (reason, instance) ->
                omitted.computeIfAbsent(reason, first -> new ArrayList<>()).add(instance);
        XdsMessageWriter assignment = message().add(XdsField.ASSIGNMENT_CLUSTER, name.text());
        // Clusters may use the same private addresses, and clients reject a repeated one even if its priority differs.
        Set<ByteString> seen = new HashSet<>();
        int priority = 0;
        for (Group group : groups) {
            List<XdsMember> members = listable(name, group.members(), seen, omit);
            IntUnaryOperator scale = scale(members);
            for (SortedMap<Locality, List<XdsMember>> tier :
                    tiers(name, zone, forEnvoy, members).values()) {
                int sizeBefore = assignment.size();
                for (Map.Entry<Locality, List<XdsMember>> locality : tier.entrySet()) {
                    addLocality(
                            assignment, group, locality.getKey(), locality.getValue(), priority, scale, forEnvoy, omit);
                }
                priority += assignment.size() > sizeBefore ? 1 : 0;
            }
        }
        if (forEnvoy && priority > 1) {
            EnvoyFailurePolicy.addToAssignment(assignment);
        }
        omitted.forEach((reason, all) -> counters.onOmission(
                reason,
                all.size(),
                "instance " + all.get(0).instance().key() + " from " + name.text(),
                reason.description()));
        return XdsResource.of(XdsResourceType.ENDPOINTS, assignment);
    }

    /** Returns the members whose IP address is not in {@code seen}, and adds those addresses. A live instance is preferred. */
    private static List<XdsMember> listable(
            XdsResourceName name,
            List<XdsMember> healthy,
            Set<ByteString> seen,
            BiConsumer<XdsOmission, InstanceView> omit) {
        List<XdsMember> liveFirst = new ArrayList<>(healthy);
        liveFirst.sort(Comparator.comparing(member -> member.instance().preserved()));
        List<XdsMember> members = new ArrayList<>(healthy.size());
        for (XdsMember member : liveFirst) {
            XdsOmission omission = member.omissionFrom(name);
            if (omission == null && seen.add(member.endpoint())) {
                members.add(member);
            } else {
                omit.accept(omission == null ? XdsOmission.DUPLICATE_ADDRESS : omission, member.instance());
            }
        }
        return members;
    }

    private static Map<Tier, SortedMap<Locality, List<XdsMember>>> tiers(
            XdsResourceName name, String zone, boolean forEnvoy, List<XdsMember> members) {
        boolean liveFirst = TrafficRule.excludesPreserved(
                members, member -> member.instance().preserved());

        boolean preferZone =
                name.minInZone() > 0 && !zone.isEmpty() && countInZone(zone, members, liveFirst) >= name.minInZone();
        IntFunction<String> weightClass = weightClasses(members);
        Map<Tier, SortedMap<Locality, List<XdsMember>>> tiers = new EnumMap<>(Tier.class);
        Function<Placement, List<XdsMember>> localityOf = place -> {
            Tier tier = liveFirst && place.preserved()
                    ? Tier.PRESERVED
                    : preferZone && place.zone().equals(zone) ? Tier.NEAR : Tier.LIVE;
            // gRPC for Java retains only one of two equal localities, even if their priorities differ.
            String grpcSubZone = weightClass.apply(place.weight()) + (place.preserved() ? "-preserved" : "");
            // Another locality makes Envoy replace the connections of an instance that changes its scheme.
            String envoySubZone = place.tls() ? "tls" : "";
            String subZone = forEnvoy ? envoySubZone : grpcSubZone;
            return tiers.computeIfAbsent(tier, first -> new TreeMap<>(Locality.ORDER))
                    .computeIfAbsent(new Locality(place.zone(), subZone), first -> new ArrayList<>());
        };
        Map<Placement, List<XdsMember>> localities = new HashMap<>();
        for (XdsMember member : members) {
            Placement place = new Placement(
                    member.spec().zone(),
                    member.spec().weight(),
                    member.instance().preserved(),
                    member.tls());
            localities.computeIfAbsent(place, localityOf).add(member);
        }
        return tiers;
    }

    private static long countInZone(String zone, List<XdsMember> members, boolean liveFirst) {
        return members.stream()
                .filter(member -> member.spec().zone().equals(zone)
                        && !(liveFirst && member.instance().preserved()))
                .count();
    }

    /** Returns the name of each weight's class. If there are too many weights, the classes divide their range into equal ratios. */
    private static IntFunction<String> weightClasses(List<XdsMember> members) {
        int[] weights = members.stream()
                .mapToInt(member -> member.spec().weight())
                .distinct()
                .sorted()
                .toArray();
        if (weights.length <= MAX_WEIGHT_CLASSES) {
            return weight -> "weight-" + weight;
        }
        double least = weights[0];
        double step = StrictMath.log(weights[weights.length - 1] / least) / MAX_WEIGHT_CLASSES;
        return weight -> "class-" + Math.min(MAX_WEIGHT_CLASSES - 1, (int) (StrictMath.log(weight / least) / step));
    }

    /** Returns a function that scales weights down until their sum fits a signed 32-bit integer, as which gRPC for Java reads it. */
    private static IntUnaryOperator scale(List<XdsMember> members) {
        long sum = members.stream().mapToLong(member -> member.spec().weight()).sum();
        int divisor = (int) (sum / (Integer.MAX_VALUE - members.size())) + 1;
        return weight -> Math.max(1, weight / divisor);
    }

    private static void addLocality(
            XdsMessageWriter assignment,
            Group origin,
            Locality locality,
            List<XdsMember> members,
            int priority,
            IntUnaryOperator scale,
            boolean forEnvoy,
            BiConsumer<XdsOmission, InstanceView> omit) {
        int freeBytes = MAX_BYTES
                - assignment.size()
                - LOCALITY_BYTES
                - locality.zone().length()
                - origin.region().length()
                - (origin.stale() ? STALE.size() : 0);
        XdsMessageWriter group = message();
        int sum = 0;
        for (XdsMember member : members) {
            int weight = scale.applyAsInt(member.spec().weight());
            ByteString encoded = member.withWeight(weight, forEnvoy);
            if (group.size() + FRAMING_BYTES + encoded.size() > freeBytes) {
                omit.accept(XdsOmission.TOO_MANY_INSTANCES, member.instance());
            } else {
                group.add(XdsField.GROUP_MEMBERS, encoded);
                sum += weight;
            }
        }
        if (sum > 0) {
            XdsMessageWriter encodedLocality = message();
            if (!origin.region().isEmpty()) {
                encodedLocality.add(XdsField.LOCALITY_REGION, origin.region());
            }
            encodedLocality
                    .add(XdsField.LOCALITY_ZONE, locality.zone())
                    .add(XdsField.LOCALITY_SUB_ZONE, locality.subZone());
            group.add(XdsField.GROUP_LOCALITY, encodedLocality)
                    .add(XdsField.GROUP_WEIGHT, XdsMessageWriter.uint32(sum))
                    .add(XdsField.GROUP_PRIORITY, priority);
            if (origin.stale()) {
                group.add(XdsField.GROUP_METADATA, STALE);
            }
            assignment.add(XdsField.ASSIGNMENT_GROUPS, group);
        }
    }
}
