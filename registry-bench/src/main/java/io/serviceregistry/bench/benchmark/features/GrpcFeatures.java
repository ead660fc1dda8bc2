package io.serviceregistry.bench.benchmark.features;

import static io.serviceregistry.bench.benchmark.features.Feature.only;
import static io.serviceregistry.bench.benchmark.features.Feature.row;
import static io.serviceregistry.bench.benchmark.features.HostFleet.PER_SERVICE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.bench.benchmark.watch.ChangeArrivals;
import io.serviceregistry.bench.benchmark.watch.SimulatedXdsClient;
import io.serviceregistry.client.ConsumersQuery;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ServicesQuery;
import io.serviceregistry.client.TrafficShift;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.client.WeightScope;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LockSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The rows of the Java client and of xDS. */
final class GrpcFeatures {
    private static final Duration TIMEOUT = Duration.ofSeconds(Caller.TIMEOUT_SECONDS);
    private static final ServiceQuery LARGE = ServiceQuery.of("large");
    private static final ServiceQuery PRIMARY = ServiceQuery.of("db").withSelector("primary");
    private static final InstanceKey SCRATCH =
            FilledCluster.permanent("scratch", "java").key();
    private static final String ADDRESS = "10\\.\\d+\\.\\d+\\.\\d+";

    static final List<Feature> ALL = List.of(
            row("Java: register", c -> c.expect(true, register(c) > 0), ConsulFeatures::register),
            row(
                    "Java: renew",
                    c -> {
                        long lease = c.untimed(() -> register(c));
                        c.expect(
                                Map.of(lease, RenewalStatus.RENEWED),
                                c.client().renew(List.of(lease)).outcomes());
                    },
                    ConsulFeatures::renew),
            row(
                    "Java: update",
                    c -> {
                        long lease = c.untimed(() -> register(c));
                        c.client().update(InstanceUpdate.of(SCRATCH, lease).withWeight(7));
                        c.expect(
                                7,
                                c.untimed(() -> c.client().getInstance(SCRATCH))
                                        .instance()
                                        .spec()
                                        .weight());
                    },
                    ConsulFeatures::register),
            row(
                    "Java: deregister",
                    c -> c.client().deregister(SCRATCH, c.untimed(() -> register(c))),
                    ConsulFeatures::deregister),
            row(
                    "Java: look up a service",
                    c -> discover(c, PER_SERVICE, ServiceQuery.of("service-1")),
                    ConsulFeatures::lookUp),
            row(
                    "Java: look up the large service",
                    c -> discover(c.afterChange(), c.size() / 10, LARGE),
                    ConsulFeatures::lookUpLarge),
            row(
                    "Java: look up passing instances of the large service",
                    c -> discover(c.afterChange(), c.size() / 10, LARGE.withFilter(InstanceFilter.PASSING)),
                    ConsulFeatures::lookUpLarge),
            only(
                    "Java: ten passing instances of the large service",
                    c -> discover(
                            c.afterChange(),
                            10,
                            LARGE.withFilter(InstanceFilter.PASSING).withLimit(10))),
            row(
                    "Java: list services",
                    c -> c.count(c.cluster().fleet().services(), services(c.afterChange(), "default", "service-")),
                    ConsulFeatures::listServices),
            only(
                    "Java: list services of *",
                    c -> c.count(c.cluster().teams(), services(c.afterChange(), "*", "team-"))),
            row(
                    "Java: first view of the large service",
                    c -> {
                        try (ServiceView view = c.afterChange().client().view(ViewQuery.of("large"))) {
                            c.count(
                                    c.size() / 10,
                                    view.awaitSynced(TIMEOUT).healthy().size());
                        }
                    },
                    ConsulFeatures::lookUpLarge),
            only("Java: first watch of *", c -> {
                try (InstanceWatch watch =
                        c.client().watch(WatchQuery.of().inNamespace("*").withSelector("prod"))) {
                    c.count(c.size(), watch.awaitSynced(TIMEOUT).instances().size());
                }
            }),
            row("Java: change to a watch", c -> awaitChange(c, "scratch", () -> register(c)), ConsulFeatures::watch),
            only(
                    "Java: change to a watch of the large service",
                    c -> awaitChange(c, "large", c.cluster().fleet()::changeLarge)),
            only("Java: hand over an exclusive tag", c -> {
                Instance holder =
                        c.untimed(() -> c.client().discover(PRIMARY).instances().get(0));
                c.client().update(InstanceUpdate.of(holder.key()).withStatus(ReportedStatus.DRAINING));
                c.expect(
                        false,
                        c.client().discover(PRIMARY).instances().get(0).key().equals(holder.key()));
                c.untimed(
                        () -> c.client().update(InstanceUpdate.of(holder.key()).withStatus(ReportedStatus.UP)));
            }),
            row(
                    "Java: drain and undrain a service",
                    c -> drain(c, PER_SERVICE, InstanceSelection.in("default").withService("service-1")),
                    ConsulFeatures::drain),
            only(
                    "Java: drain and undrain a host",
                    c -> drain(c, HostFleet.PER_HOST, InstanceSelection.in("*").withHost(HostFleet.host(3)))),
            only("Java: set and clear a share of the large service", c -> {
                WeightScope zone = new WeightScope("default", "large", "", "metadata.zone=eu-0");
                c.count(
                        c.size() / 30,
                        c.client().shiftTraffic(TrafficShift.toShare(zone, 10)).registered());
                c.client().clearWeightOverride(zone);
            }),
            only(
                    "Java: list consumers",
                    c -> c.count(
                            3,
                            c.client()
                                    .listConsumers(ConsumersQuery.of("service-2"))
                                    .nodes()
                                    .size())),
            row(
                    "Java: get a key",
                    c -> c.reply(c.client()
                                    .kv()
                                    .get("app/0/key-7")
                                    .orElseThrow()
                                    .text())
                            .has("setting=on"),
                    ConsulFeatures::getKey),
            row(
                    "Java: put a key",
                    c -> c.expect(true, c.client().kv().put("scratch", c.unique()) > 0),
                    ConsulFeatures::putKey),
            row(
                    "Java: list all keys",
                    c -> c.count(
                            c.cluster().keys(), c.client().kv().list("app/").size()),
                    ConsulFeatures::listKeys),
            row(
                    "Java: transaction",
                    c -> c.client()
                            .kv()
                            .transaction()
                            .ifRevision("missing", 0)
                            .put("scratch", c.unique().getBytes(UTF_8), 0)
                            .commit(),
                    ConsulFeatures::transact),
            row(
                    "Java: session, lock and release",
                    c -> {
                        try (DistributedLock lock = c.client().locks().acquire(LockSpec.of("java"))) {
                            c.expect(true, lock.isHeld());
                        }
                    },
                    ConsulFeatures::lock),
            row(
                    "xDS: first endpoints of a service",
                    c -> xds(c, "service-1", PER_SERVICE, arrivals -> {}),
                    ConsulFeatures::lookUp),
            row(
                    "xDS: first endpoints of the large service",
                    c -> xds(c.afterChange(), "large", c.size() / 10, arrivals -> {}),
                    ConsulFeatures::lookUpLarge),
            only(
                    "xDS: first endpoints of the large service, and a drain",
                    c -> xds(c, "large", c.size() / 10, arrivals -> {
                        InstanceSelection host = InstanceSelection.in("*").withHost(HostFleet.host(0));
                        arrivals.change(() -> c.client().drain(Drain.of(host)));
                        c.untimed(() -> c.client().undrain(host));
                    })));

    private GrpcFeatures() {}

    private static long register(Caller c) {
        return c.client()
                .register(FilledCluster.permanent("scratch", "java")
                        .withTags(Set.of(c.unique()))
                        .withLease(LeasePolicy.ofTtl(Duration.ofHours(1))))
                .leaseId();
    }

    private static void discover(Caller c, int expected, ServiceQuery query) {
        c.count(expected, c.client().discover(query).instances().size());
    }

    private static long services(Caller c, String namespace, String prefix) {
        return c.client()
                .allServices(ServicesQuery.of(namespace))
                .filter(each -> each.service().startsWith(prefix))
                .count();
    }

    private static void drain(Caller c, int expected, InstanceSelection selection) {
        c.count(
                expected,
                c.client().drain(Drain.of(selection).withIfAvailable(false)).registered());
        c.client().undrain(selection);
    }

    private static void awaitChange(Caller c, String service, Runnable change) {
        CompletableFuture<InstanceChanges> changed = new CompletableFuture<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void changed(InstanceChanges changes, WatchedInstances current) {
                changed.complete(changes);
            }
        };
        try (InstanceWatch watch = c.untimed(() -> c.client().watch(WatchQuery.of(service), listener))) {
            c.untimed(() -> watch.awaitSynced(TIMEOUT));
            change.run();
            changed.orTimeout(Caller.TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        }
    }

    private static void xds(Caller c, String service, int endpoints, Consumer<ChangeArrivals> then) {
        ChangeArrivals arrivals = new ChangeArrivals(1);
        try (SimulatedXdsClient client =
                SimulatedXdsClient.start(0, c.cluster().channels().forIndex(0), service, arrivals)) {
            arrivals.awaitSynced();
            c.reply(client.firstEndpoints()).has(endpoints, ADDRESS);
            then.accept(arrivals);
        }
    }
}
