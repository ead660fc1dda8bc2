package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Status;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.testkit.RunsConcurrently;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.testkit.RealSocketErrors;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the client against scripted nodes over real sockets. */
@Timeout(90)
class RegistryClientIntegrationTest {

    /** A generous timeout for heavily loaded machines. No test needs more than a few seconds on its own. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final List<AutoCloseable> open = new ArrayList<>();
    private final List<ScriptedNode> nodes = new ArrayList<>();
    private final InstanceSpec spec = InstanceSpec.of("payments", "i-1", "http://10.0.0.7:8080")
            .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(1)));

    @AfterEach
    void closeAll() throws Exception {
        nodes.forEach(node -> node.script(node::defaultResponse)); // so that closing clients get responses
        for (int i = open.size() - 1; i >= 0; i--) {
            open.get(i).close();
        }
    }

    @Nested
    class Calls {

        @Test
        void heavyWritesGoToTheLeaderThatAFollowerReports() {
            ScriptedNode leader = node("n1");
            ScriptedNode follower = node("n2");
            follower.header(TestResponses.follower("n2", "n1", leader.address(), 10));
            RegistryClient client = client(follower.address());
            client.discover(ServiceQuery.of("payments"));
            client.register(spec);
            assertThat(leader.received(Object.class)).isEmpty();
            writeUntilTheLeaderIsUsed(client, leader);
            assertThat(client.leaderAddress()).contains(leader.address());
        }

        @Test
        void writesFailOverFromADeadLeader() {
            ScriptedNode leader = node("n1");
            ScriptedNode follower = node("n2");
            follower.header(TestResponses.follower("n2", "n1", leader.address(), 10));
            RegistryClient client = client(follower.address());
            writeUntilTheLeaderIsUsed(client, leader);
            leader.stop();
            int before = follower.received(RegisterRequest.class).size();
            client.register(spec);
            assertThat(follower.received(RegisterRequest.class)).hasSize(before + 1);
        }

        private void writeUntilTheLeaderIsUsed(RegistryClient client, ScriptedNode leader) {
            await().atMost(TIMEOUT).untilAsserted(() -> {
                Stream.generate(() -> client.async().register(spec))
                        .limit(20)
                        .toList()
                        .forEach(CompletableFuture::join);
                assertThat(leader.received(RegisterRequest.class)).isNotEmpty();
            });
        }

        @Test
        @RunsConcurrently
        void firstSnapshotLeavesAHungNodeWithoutWaitingForTheStreamTimeout() {
            ScriptedNode one = node("n1");
            ScriptedNode other = node("n2");
            RegistryClient client = client(one.address(), other.address());
            client.discover(ServiceQuery.of("payments"));
            (one.received(DiscoverRequest.class).isEmpty() ? other : one).hang();

            InstanceWatch watch = client.watch(WatchQuery.of("payments"));
            watch.awaitSynced(Duration.ofSeconds(14));

            assertThat(watch.state()).isInstanceOf(WatchState.Following.class);
        }

        @Test
        @RunsConcurrently
        void failsOverFromAHungNodeWithinTheDeadline() {
            ScriptedNode one = node("n1");
            ScriptedNode other = node("n2");
            one.hang();
            other.hang();
            RegistryClient client = failoverClient(one.address(), other.address());
            CompletableFuture<ServiceInstances> response = client.async().discover(ServiceQuery.of("payments"));
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(received(DiscoverRequest.class, one, other))
                            .hasSizeGreaterThan(1));
            other.script(other::defaultResponse);
            assertThat(response).succeedsWithin(TIMEOUT);
        }

        @Test
        @RunsConcurrently
        void retriesKeepTheRequestIdAfterALostResponse() {
            ScriptedNode one = node("n1");
            ScriptedNode other = node("n2");
            RegistryClient client = failoverClient(one.address(), other.address());
            AdminCalls.of(client).call(AdminServiceGrpc.getStatusMethod());
            one.script(request -> ScriptedNode.NO_RESPONSE);
            other.script(request -> TestResponses.notApplied(Status.Code.UNAVAILABLE, "NO_LEADER"));
            CompletableFuture<GrantedLease> response = client.async().register(spec);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(received(RegisterRequest.class, one, other))
                            .hasSizeGreaterThan(3));
            other.script(other::defaultResponse);
            assertThat(response).succeedsWithin(TIMEOUT);
            List<RegisterRequest> sent = received(RegisterRequest.class, one, other);
            assertThat(sent).containsOnly(sent.get(0));
            assertThat(sent.get(0).getRequestId().getClientId()).isEqualTo(client.clientId());
        }

        @Test
        void theFirstWriteIsStampedWithTheRegistryTime() {
            ScriptedNode node = node("n1");
            client(node.address()).register(spec);
            assertThat(node.received(Object.class)).first().isInstanceOf(StatusRequest.class);
            assertThat(node.received(RegisterRequest.class)
                            .get(0)
                            .getRequestId()
                            .getIssuedAtMillis())
                    .isEqualTo(1_000_010);
        }

        @Test
        void errorsMapToTypedExceptions() {
            ScriptedNode node = node("n1");
            node.script(request -> request instanceof RegisterRequest
                    ? TestResponses.notApplied(Status.Code.ALREADY_EXISTS, "INSTANCE_EXISTS")
                    : node.defaultResponse(request));
            RegistryClient client = client(node.address());
            assertThatThrownBy(() -> client.register(spec, RegisterCondition.ifAbsent()))
                    .isInstanceOf(InstanceExistsException.class);
        }

        @Test
        void refusedConnectionMeansNotApplied() {
            String unusedAddress = "localhost:" + FreePorts.find(1).get(0);
            RegistryClient client = clientWithin(Duration.ofMillis(200), unusedAddress);
            assertThatThrownBy(() -> client.register(spec))
                    .isInstanceOfSatisfying(UnavailableException.class, error -> {
                        assertThat(error.outcome()).isEqualTo(Outcome.NOT_APPLIED);
                        assertThat(error.isRetrySafe()).isTrue();
                    });
            // A call to a specific node has a fixed number of attempts, so the deadline cannot cut off the last one and
            // hide its error.
            assertThatThrownBy(() -> AdminCalls.of(client(unusedAddress))
                            .at(unusedAddress)
                            .call(AdminServiceGrpc.getStatusMethod()))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageEndingWith(
                            ": " + RealSocketErrors.refusedConnection().getMessage()
                                    + ": nothing is listening at this address");
        }

        @Test
        @RunsConcurrently
        void writeWithoutAResponseIsIndeterminate() {
            ScriptedNode node = node("n1");
            node.script(request ->
                    request instanceof RegisterRequest ? ScriptedNode.NO_RESPONSE : node.defaultResponse(request));
            RegistryClient client = connected(clientWithin(Duration.ofSeconds(3), node.address()));
            assertThatThrownBy(() -> client.register(spec))
                    .isInstanceOf(IndeterminateException.class)
                    .hasMessageContaining("no response within ");
        }

        @Test
        void whenTheConnectionBreaksTheWriteIsIndeterminate() {
            ScriptedNode node = node("n1");
            node.script(request ->
                    request instanceof RegisterRequest ? ScriptedNode.NO_RESPONSE : node.defaultResponse(request));
            CompletableFuture<GrantedLease> response =
                    client(node.address()).async().register(spec);
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(node.received(RegisterRequest.class)).isNotEmpty());
            node.stop();
            // This error fails the call before its deadline, but leaves the outcome of the earlier attempt unknown.
            node.script(request -> Status.PERMISSION_DENIED.asRuntimeException());
            node.restart();
            assertThat(response)
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(IndeterminateException.class);
        }

        @Test
        void callSucceedsOnceTheNodeRestarts() {
            ScriptedNode node = node("n1");
            node.stop();
            RegistryClient client = client(node.address());
            CompletableFuture<ServiceInstances> response = client.async().discover(ServiceQuery.of("payments"));
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(retries(client, "Discover")).isPositive());
            node.restart();
            assertThat(response).succeedsWithin(TIMEOUT);
        }

        @Test
        void callsIgnoreTheCallersGrpcContext() {
            RegistryClient client = client(node("n1").address());
            Context.CancellableContext left = Context.current().withCancellation();
            left.cancel(null);
            ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
            open.add(timer::shutdownNow);
            Context.CancellableContext late = Context.current().withDeadlineAfter(0, TimeUnit.NANOSECONDS, timer);
            for (Context served : List.of(left, late)) {
                served.run(() -> {
                    client.register(spec);
                    client.discover(ServiceQuery.of("payments"));
                });
            }
            assertThat(retries(client, "Register")).isZero();
            assertThat(retries(client, "Discover")).isZero();
        }

        @Test
        void skipsUnresolvableAddresses() {
            ScriptedNode good = node("n1");
            RegistryClient client =
                    failoverClient("registry_n1:1", "registry_n2:1", "[::1%nowhere]:1", "n3:99999", good.address());
            Registration registration = client.keepRegistered(spec);
            assertThat(registration.awaitRegistered(TIMEOUT).leaseId()).isPositive();
        }

        @Test
        void emptyResultHasAReason() {
            ScriptedNode node = node("n1");
            node.script(request -> ((DiscoverResponse) node.defaultResponse(request))
                    .toBuilder()
                            .setEmptyReason(io.serviceregistry.proto.v1.EmptyReason.EMPTY_REASON_ALL_LAPSED)
                            .build());
            assertThat(client(node.address())
                            .discover(ServiceQuery.of("payments"))
                            .whyEmpty())
                    .contains(EmptyReason.ALL_LAPSED);
        }

        @Test
        void allServicesComeFromAllPages() {
            ScriptedNode node = node("n1");
            node.script(request ->
                    page((ListServicesRequest) request, (ListServicesResponse) node.defaultResponse(request)));
            try (Stream<ServiceSummary> services = client(node.address())
                    .allServices(ServicesQuery.of("default").withPageSize(2))) {
                assertThat(services).extracting(ServiceSummary::service).containsExactly("a", "b", "c", "d", "e");
            }
        }

        @Test
        void allInstancesComeFromAllPages() {
            ScriptedNode node = node("n1");
            List<String> all = List.of("i-1", "i-2", "i-3");
            node.script(
                    request -> page((DiscoverRequest) request, (DiscoverResponse) node.defaultResponse(request), all));
            RegistryClient client = client(node.address());
            try (Stream<Instance> instances =
                    client.allInstances(ServiceQuery.of("payments").withLimit(2))) {
                assertThat(instances)
                        .extracting(instance -> instance.key().instanceId())
                        .isEqualTo(all);
            }
            assertThat(node.received(DiscoverRequest.class))
                    .extracting(DiscoverRequest::getPageToken)
                    .containsExactly("", "2");

            try (Stream<Instance> instances = client.allInstances(ServiceQuery.of("payments"))) {
                assertThat(instances).hasSize(3);
            }
            assertThat(node.received(DiscoverRequest.class).get(2).getLimit())
                    .as("a service may be too large for one response")
                    .isEqualTo(1_000);
        }

        private DiscoverResponse page(DiscoverRequest request, DiscoverResponse empty, List<String> all) {
            int from = request.getPageToken().isEmpty() ? 0 : Integer.parseInt(request.getPageToken());
            int to = Math.min(all.size(), from + request.getLimit());
            DiscoverResponse.Builder page = empty.toBuilder().setNextPageToken(to < all.size() ? "" + to : "");
            all.subList(from, to)
                    .forEach(id -> page.addInstancesBuilder()
                            .getSpecBuilder()
                            .getKeyBuilder()
                            .setService("payments")
                            .setInstanceId(id));
            return page.build();
        }

        private ListServicesResponse page(ListServicesRequest request, ListServicesResponse empty) {
            List<String> all = List.of("a", "b", "c", "d", "e");
            int from = request.getPageToken().isEmpty() ? 0 : Integer.parseInt(request.getPageToken());
            int to = Math.min(all.size(), from + request.getPageSize());
            ListServicesResponse.Builder page = empty.toBuilder().setNextPageToken(to < all.size() ? "" + to : "");
            all.subList(from, to).forEach(name -> page.addServicesBuilder().setService(name));
            return page.build();
        }
    }

    @Nested
    class Registrations {

        @Test
        void awaitTimeoutReportsTheLastFailure() {
            ScriptedNode node = node("n1");
            node.script(request -> TestResponses.notApplied(Status.Code.UNAVAILABLE, "NO_LEADER"));
            Registration registration = client(node.address()).keepRegistered(spec);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThatThrownBy(() -> registration.awaitRegistered(Duration.ofMillis(100)))
                            .isInstanceOfSatisfying(UnavailableException.class, error -> {
                                assertThat(error.reason()).isEqualTo(ErrorReason.NO_LEADER);
                                assertThat(error)
                                        .hasMessageContaining("NO_LEADER as text")
                                        .hasCauseInstanceOf(UnavailableException.class);
                            }));
        }

        @Test
        void staysRegisteredAndDeregistersOnClose() {
            ScriptedNode node = node("n1");
            Registration registration = client(node.address()).keepRegistered(spec);
            RegistrationState.Registered registered = registration.awaitRegistered(TIMEOUT);
            assertThat(registered.revision()).isEqualTo(10);
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(registration.counters().renewals()).isGreaterThan(3));
            registration.close();
            assertThat(registration.state()).isEqualTo(new RegistrationState.Closed());
            assertThat(node.received(DeregisterRequest.class))
                    .extracting(DeregisterRequest::getLeaseId)
                    .containsExactly(registered.leaseId());
        }

        @Test
        @RunsConcurrently
        void allRegistrationsShareOneStreamAndItsMessages() {
            ScriptedNode node = node("n1");
            RegistryClient client = client(node.address());
            List<Registration> registrations = IntStream.range(0, 200)
                    .mapToObj(i -> client.keepRegistered(InstanceSpec.of("payments", "i-" + i, "http://10.0.0.7:80")
                            .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(3)))))
                    .toList();
            registrations.forEach(registration -> registration.awaitRegistered(TIMEOUT));
            // The exact number of batched messages depends on when renewals are due; LeaseRenewerTest checks it.
            await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(registrations)
                        .allMatch(registration -> registration.counters().renewals() > 0);
                assertThat(node.received(KeepAliveRequest.class)).anyMatch(message -> message.getLeaseIdsCount() > 1);
            });
            assertThat(node.keepAliveStreams()).isEqualTo(1);
        }

        @Test
        @RunsConcurrently
        void renewalsMoveToAnotherNodeWhenOneHangs() {
            ScriptedNode one = node("n1");
            ScriptedNode other = node("n2");
            Registration registration = client(one.address(), other.address()).keepRegistered(spec);
            registration.awaitRegistered(TIMEOUT);
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(registration.counters().renewals()).isPositive());
            ScriptedNode inUse = one.received(KeepAliveRequest.class).isEmpty() ? other : one;
            inUse.hang();
            long before = registration.counters().renewals();
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(registration.counters().renewals()).isGreaterThan(before + 3));
            awaitStateRegistered(registration);
        }

        @Test
        void survivesAnOutageOfAllNodes() {
            ScriptedNode one = node("n1");
            ScriptedNode other = node("n2");
            Registration registration = client(one.address(), other.address()).keepRegistered(spec);
            registration.awaitRegistered(TIMEOUT);
            one.stop();
            other.stop();
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(registration.state()).isInstanceOf(RegistrationState.Unreachable.class));
            long before = registration.counters().renewals();
            other.restart();
            await().atMost(TIMEOUT)
                    .untilAsserted(
                            () -> assertThat(registration.counters().renewals()).isGreaterThan(before));
            awaitStateRegistered(registration);
        }

        @Test
        @RunsConcurrently
        void usesOnlySeedAddressesWithoutMemberDiscovery() {
            ScriptedNode seed = node("n1");
            ScriptedNode other = node("n2");
            seed.members(seed, other);
            RegistryClient client = RegistryClient.builder()
                    .addresses(seed.address())
                    .callDeadline(Duration.ofSeconds(3)) // the last call runs until its deadline
                    .learnMembers(false)
                    .build();
            open.add(client);
            connected(client);
            seed.stop();
            assertThatThrownBy(() -> client.discover(ServiceQuery.of("payments")))
                    .isInstanceOf(RegistryException.class);
            assertThat(seed.received(ListMembersRequest.class)).isEmpty();
            assertThat(other.received(Object.class)).isEmpty();
        }

        @Test
        void closingTheClientDeregistersEverythingInBoundedTime() {
            ScriptedNode node = node("n1");
            RegistryClient client = client(node.address());
            List<Registration> registrations = IntStream.range(0, 20)
                    .mapToObj(i -> client.keepRegistered(InstanceSpec.of("payments", "i-" + i, "http://10.0.0.7:80")))
                    .toList();
            registrations.forEach(registration -> registration.awaitRegistered(TIMEOUT));
            client.close();
            client.close();
            assertThat(node.received(DeregisterRequest.class)).hasSize(20);
            assertThat(registrations)
                    .allMatch(registration -> registration.state().isFinal());
            registrations.get(0).close();
            assertThatThrownBy(() -> client.keepRegistered(spec)).isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> AdminCalls.of(client).call(AdminServiceGrpc.getStatusMethod()))
                    .isInstanceOf(IllegalStateException.class);
        }

        @Test
        @RunsConcurrently
        void closeReturnsInTimeWhenAllNodesHang() {
            ScriptedNode node = node("n1");
            RegistryClient client =
                    built(within(Duration.ofHours(1), node.address()).closeTimeout(Duration.ofMillis(200)));
            client.keepRegistered(spec).awaitRegistered(TIMEOUT);
            node.hang();
            CompletableFuture<ServiceInstances> underway = client.async().discover(ServiceQuery.of("payments"));
            client.close(); // must not wait for the one-hour deadline
            assertThat(underway).isCompletedExceptionally();
        }

        @Test
        void closeLeaksNoThreads() {
            ScriptedNode node = node("n1");
            RegistryClient client = RegistryClient.builder()
                    .addresses(node.address())
                    .name("leaving")
                    .build();
            client.keepRegistered(spec).awaitRegistered(TIMEOUT);
            assertThat(threadsNamed("leaving")).isNotEmpty();
            client.close();
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(threadsNamed("leaving")).isEmpty());
        }

        private Set<String> threadsNamed(String prefix) {
            return Thread.getAllStackTraces().keySet().stream()
                    .map(Thread::getName)
                    .filter(name -> name.startsWith(prefix))
                    .collect(Collectors.toSet());
        }
    }

    @Nested
    class Watches {

        @Test
        void leaveStreamsForCallsIfTheyExactlyMatchTheStreamLimit() {
            ScriptedNode node = new ScriptedNode("n1", 4);
            open.add(node);
            RegistryClient client = client(node.address());
            IntStream.range(0, 4)
                    .mapToObj(i -> client.view(ViewQuery.of("service-" + i)))
                    .toList()
                    .forEach(view -> view.awaitSynced(TIMEOUT));
            client.register(spec);
            assertThat(client.stats().streams().reconnects())
                    .as("no watch had to time out first")
                    .isZero();
        }

        @Test
        void applyASharedBookmarkOnlyAfterAllEarlierMessagesOfTheirStream() {
            ScriptedNode node = node("n1");
            RegistryClient client = client(node.address());
            InstanceWatch watch = client.watch(WatchQuery.of("payments"), new WatchListener() {});
            watch.awaitSynced(TIMEOUT);
            long id = node.received(WatchRequest.class)
                    .get(0)
                    .getBookmarkSharing()
                    .getWatchId();
            WatchResponse.Builder response = WatchResponse.newBuilder();
            var shared = response.getBookmarkBuilder().getSharedBuilder();
            shared.addBookmarksBuilder().setWatchId(id).setMessagesSent(2).setRevision(30);
            shared.addBookmarksBuilder().setWatchId(id).setMessagesSent(1).setRevision(20);
            node.script(request -> request instanceof WatchRequest ? response.build() : node.defaultResponse(request));

            open.add(client.view(ViewQuery.of("orders")));

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(watch.current().revision()).isEqualTo(20));
        }

        @Test
        void exceedTheStreamLimitWithoutBlockingCalls() {
            ScriptedNode node = new ScriptedNode("n1", 60);
            open.add(node);
            RegistryClient client = client(node.address());
            List<ServiceView> views = IntStream.range(0, 250)
                    .mapToObj(i -> client.view(ViewQuery.of("service-" + i)))
                    .toList();
            client.register(spec);
            assertThat(client.keepRegistered(spec).awaitRegistered(TIMEOUT).leaseId())
                    .isPositive();
            assertThat(views).allSatisfy(view -> view.awaitSynced(TIMEOUT));
        }
    }

    /** At the top level so that it overlaps with the nested tests: the client takes up to ten seconds to refresh the members. */
    @Test
    @RunsConcurrently
    void survivesTheReplacementOfAllSeedNodes() {
        ScriptedNode seed = node("n1");
        ScriptedNode joined = node("n2");
        seed.members(seed, joined);
        joined.members(joined);
        RegistryClient client = client(seed.address());
        Registration registration = client.keepRegistered(spec);
        registration.awaitRegistered(TIMEOUT);
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(joined.received(StatusRequest.class)).isNotEmpty());
        seed.stop();
        long before = registration.counters().renewals();
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(registration.counters().renewals()).isGreaterThan(before));
        awaitStateRegistered(registration);
        assertThat(client.discover(ServiceQuery.of("payments")).header()).isNotNull();
        assertThat(joined.keepAliveStreams()).isPositive();
    }

    private ScriptedNode node(String id) {
        ScriptedNode node = new ScriptedNode(id);
        open.add(node);
        nodes.add(node);
        return node;
    }

    /** Returns a client whose attempts do not time out, so that tests can count the requests that nodes receive. */
    private RegistryClient client(String... addresses) {
        return clientWithin(TIMEOUT, addresses);
    }

    /** Returns a client with a short attempt timeout, which fails over from a hung node. */
    private RegistryClient failoverClient(String... addresses) {
        return built(within(TIMEOUT, addresses).attemptTimeout(Duration.ofSeconds(1)));
    }

    private RegistryClient clientWithin(Duration deadline, String... addresses) {
        return built(within(deadline, addresses));
    }

    private static RegistryClient.Builder within(Duration deadline, String... addresses) {
        return RegistryClient.builder()
                .addresses(addresses)
                .callDeadline(deadline)
                .attemptTimeout(deadline)
                .closeTimeout(TIMEOUT);
    }

    private RegistryClient built(RegistryClient.Builder builder) {
        RegistryClient client = builder.build();
        open.add(client);
        return client;
    }

    private static long retries(RegistryClient client, String method) {
        return Objects.requireNonNull(client.stats().calls().get(method)).retries();
    }

    /** Waits for the state Registered. With a TTL of one second, any late renewal makes the registration briefly Unreachable. */
    private static void awaitStateRegistered(Registration registration) {
        await().pollDelay(Duration.ZERO)
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(registration.state()).isInstanceOf(RegistrationState.Registered.class));
    }

    /** Waits until the client has a connection, because a request that was never sent cannot be indeterminate. */
    private static RegistryClient connected(RegistryClient client) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(client.discover(ServiceQuery.of("payments"))).isNotNull());
        return client;
    }

    private static <T> List<T> received(Class<T> type, ScriptedNode... nodes) {
        return Stream.of(nodes).flatMap(node -> node.received(type).stream()).toList();
    }
}
