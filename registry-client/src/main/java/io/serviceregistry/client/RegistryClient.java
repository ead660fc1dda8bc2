package io.serviceregistry.client;

import static io.serviceregistry.client.internal.call.BlockingCalls.join;

import io.grpc.ClientInterceptor;
import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.client.federation.RemoteLinks;
import io.serviceregistry.client.internal.ClientRuntime;
import io.serviceregistry.client.internal.ConsumerInterceptor;
import io.serviceregistry.client.internal.DefaultNamespace;
import io.serviceregistry.client.internal.DependencyCheck;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.channel.BearerToken;
import io.serviceregistry.client.internal.kv.RemoteKeyValueStore;
import io.serviceregistry.client.internal.lock.RemoteLockClient;
import io.serviceregistry.client.internal.route.ClientCredentials;
import io.serviceregistry.client.internal.tls.ClientTlsFiles;
import io.serviceregistry.client.kv.KeyStoreDescription;
import io.serviceregistry.client.kv.KeyValueStore;
import io.serviceregistry.client.lock.LockClient;
import io.serviceregistry.internal.ConsumerHeader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client of the service registry, which registers instances, discovers services and controls their traffic.
 *
 * <pre>{@code
 * RegistryClient client = RegistryClient.builder()
 *         .addresses("registry-1:7400", "registry-2:7400", "registry-3:7400")
 *         .build();
 * Registration registration = client.keepRegistered(
 *         InstanceSpec.of("payments", "payments-7", "http://10.0.0.7:8080"));
 * registration.awaitRegistered(Duration.ofSeconds(30));
 * List<Instance> peers = client.discover(ServiceQuery.of("ledger")).instances();
 * client.close(); // deregisters; an exception before this line is reported as a crash
 * }</pre>
 *
 * <p><b>Retries.</b> A call is retried on other nodes until one responds or the call deadline passes. All attempts of a write carry the
 * same request id, so the registry applies it at most once.
 *
 * <p><b>Errors.</b> Besides the exceptions listed for each method, any call may throw {@link UnavailableException} if it was not applied in
 * time or {@link AccessRefusedException} if access is denied, and any write may throw {@link IndeterminateException} if its outcome is
 * unknown. All of them extend {@link RegistryException}. Calls on a closed client throw {@link IllegalStateException}.
 *
 * <p><b>Homes.</b> If the home of a namespace is another cluster, the client sends all calls for that namespace there, with the same TLS
 * settings and token unless the builder has others for that cluster. A client without TLS settings does not send its default token to a
 * home that uses TLS. Calls without a namespace go to the configured cluster.
 *
 * <p><b>Threads.</b> This class is thread-safe. One client per process is enough, and all its registrations share its connections. Calls
 * block; {@link #async()} offers them with futures. If a waiting thread is interrupted, the method throws a {@link RegistryException} and
 * preserves the interrupt status, but the request is not cancelled.
 */
public final class RegistryClient implements AutoCloseable {

    private final ClientRuntime runtime;
    private final AsyncRegistryClient async;

    private RegistryClient(ClientRuntime runtime) {
        this.runtime = runtime;
        this.async = new AsyncRegistryClient(runtime);
    }

    /** Returns a new client builder. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the asynchronous API of this client, whose methods return futures. */
    public AsyncRegistryClient async() {
        return async;
    }

    /** Returns the lookups, watches and views that read a remote cluster, or fail over to one. */
    public ClusterDiscovery discovery(ClusterChoice cluster) {
        return new ClusterDiscovery(runtime, cluster);
    }

    /** Returns the locks, leader elections and sessions of the client's namespace. */
    public LockClient locks() {
        return locks(namespace());
    }

    /** Returns the locks, leader elections and sessions of a namespace. */
    public LockClient locks(String namespace) {
        return new RemoteLockClient(runtime.coordination(), runtime.namespace().resolve(namespace));
    }

    /** Returns the key-value store of the client's namespace. */
    public KeyValueStore kv() {
        return kv(namespace());
    }

    /** Returns the key-value store of a namespace. */
    public KeyValueStore kv(String namespace) {
        return new RemoteKeyValueStore(
                runtime.coordination(), runtime.namespace().resolve(namespace));
    }

    /** Describes the key-value store of the cluster to which this client connects. Needs {@code kv-read} on at least one key. */
    public KeyStoreDescription describeKeyStore() {
        runtime.requireOpen();
        return RemoteKeyValueStore.describe(runtime.calls());
    }

    /** Returns the name of this client, as used in logs, thread names and metrics. */
    public String name() {
        return runtime.config().name();
    }

    /** Returns the namespace of the keys and queries that name none. */
    public String namespace() {
        return runtime.namespace().name();
    }

    /** Returns the random id of this client, which is part of its request ids in the configured cluster. */
    public String clientId() {
        return runtime.clientId();
    }

    /** Returns the client address of the last known leader, or empty if no leader is known. */
    public Optional<String> leaderAddress() {
        return runtime.leader();
    }

    /**
     * Registers an instance and renews its lease in the background, through outages of any length, until the registration is closed or
     * rejected. Returns immediately; use {@link Registration#awaitRegistered} to wait. An orderly JVM exit, such as on SIGTERM, closes the
     * registration.
     */
    public Registration keepRegistered(InstanceSpec spec) {
        return keepRegistered(spec, RegistrationOptions.DEFAULT);
    }

    /** Registers an instance and keeps it registered like {@link #keepRegistered(InstanceSpec)}, with the given options. */
    public Registration keepRegistered(InstanceSpec spec, RegistrationOptions options) {
        return new Registration(
                runtime.keepRegistered(spec, options), runtime.config().closeTimeout());
    }

    /**
     * Registers an instance, replacing any existing registration with the same key. The caller must {@linkplain #renew renew} the lease;
     * {@link #keepRegistered} does so automatically.
     *
     * @throws InvalidFieldException if the spec is invalid
     * @throws LimitExceededException if the registry, the namespace or the service has reached its limit of instances or bytes
     */
    public GrantedLease register(InstanceSpec spec) {
        return register(spec, RegisterCondition.none());
    }

    /**
     * Registers an instance like {@link #register(InstanceSpec)}, but only if the condition is met.
     *
     * @throws InstanceExistsException if the instance had to be absent but exists
     * @throws LeaseReplacedException if the instance has been granted a newer lease than the one in the condition
     */
    public GrantedLease register(InstanceSpec spec, RegisterCondition condition) {
        return join(async.register(spec, condition), true);
    }

    /**
     * Renews up to 10,000 leases, and returns a separate result for each. A lease that a home cluster has granted to this client is renewed
     * there, and the header is then that of the first lease's cluster.
     */
    public Renewals renew(Collection<Long> leaseIds) {
        return join(async.renew(leaseIds), true);
    }

    /** Renews up to 10,000 leases in the home cluster of a namespace, even if they were granted to another client. */
    public Renewals renew(String namespace, Collection<Long> leaseIds) {
        return join(async.renew(namespace, leaseIds), true);
    }

    /**
     * Updates the status, metadata, health checks or weight of a registered instance.
     *
     * @throws InstanceNotFoundException if the instance is not registered
     * @throws LeaseReplacedException if a newer registration has replaced the given lease
     * @throws LeaseUnknownException if the lease was never granted or its instance was removed
     * @throws RevisionMismatchException if the instance does not have the expected revision
     */
    public UpdateAnswer update(InstanceUpdate update) {
        return join(async.update(update), true);
    }

    /**
     * Reports the result of one health check and leaves the others unchanged. The instance and the lease are verified as in
     * {@link #update}.
     *
     * @param leaseId the caller's lease, or 0 to match any lease
     * @throws CheckNotFoundException if the instance has no health check with this name
     */
    public UpdateAnswer reportCheck(InstanceKey key, long leaseId, String name, CheckStatus status, String output) {
        return join(async.reportCheck(key, leaseId, name, status, output), true);
    }

    /**
     * Deregisters an instance if {@code leaseId} is its current lease.
     *
     * @throws InstanceNotFoundException if the instance is not registered
     * @throws LeaseReplacedException if a newer registration has replaced the lease
     * @throws LeaseUnknownException if the lease was never granted or its instance was removed
     */
    public AnswerHeader deregister(InstanceKey key, long leaseId) {
        return join(async.deregister(key, leaseId), true);
    }

    /**
     * Deregisters an instance regardless of which client holds its lease.
     *
     * @throws InstanceNotFoundException if the instance is not registered
     */
    public AnswerHeader deregister(InstanceKey key) {
        return deregister(key, 0);
    }

    /** Starts to watch the instances that match the query, and returns immediately. The watch reconnects until it is closed. */
    public InstanceWatch watch(WatchQuery query) {
        return watch(query, new WatchListener() {});
    }

    /** Starts a watch like {@link #watch(WatchQuery)}, and notifies the listener of every change. */
    public InstanceWatch watch(WatchQuery query, WatchListener listener) {
        return discovery(ClusterChoice.DEFAULT).watch(query, listener);
    }

    /**
     * Opens a continuously updated local view of a service, which reconnects until it is closed. Does not wait for the registry, but first
     * reads the cache file if the query has a cache directory.
     */
    public ServiceView view(ViewQuery query) {
        return discovery(ClusterChoice.DEFAULT).view(query);
    }

    /**
     * Returns the instances of a service that match the query. An unknown service is not an error: the result is empty, and
     * {@link ServiceInstances#whyEmpty} gives the reason.
     */
    public ServiceInstances discover(ServiceQuery query) {
        return join(async.discover(query), false);
    }

    /**
     * Returns a lazy stream of the matching instances, sorted by id and starting at the query's page token. Pages have 1,000 instances
     * unless the query has a limit. They may reflect different revisions, but an instance that matches throughout appears exactly once. The
     * stream is for one use by one thread, and throws a {@link RegistryException} if a page cannot be fetched.
     */
    public Stream<Instance> allInstances(ServiceQuery query) {
        return discovery(ClusterChoice.DEFAULT).allInstances(query);
    }

    /**
     * Returns one instance regardless of its status, using a linearizable read.
     *
     * @throws InstanceNotFoundException if the instance is not registered
     */
    public InstanceAnswer getInstance(InstanceKey key) {
        return getInstance(key, ReadOptions.linearizable());
    }

    /**
     * Returns one instance regardless of its status, using the given read consistency.
     *
     * @throws InstanceNotFoundException if the instance is not registered
     */
    public InstanceAnswer getInstance(InstanceKey key, ReadOptions read) {
        return join(async.getInstance(key, read), false);
    }

    /** Returns one page of the services in a namespace, sorted by name. */
    public ServicePage listServices(ServicesQuery query) {
        return join(async.listServices(query), false);
    }

    /**
     * Returns a lazy stream of the services in a namespace, sorted by name and starting at the query's page token. Pages may reflect
     * different revisions. The stream is for one use by one thread, and throws a {@link RegistryException} if a page cannot be fetched.
     */
    public Stream<ServiceSummary> allServices(ServicesQuery query) {
        return discovery(ClusterChoice.DEFAULT).allServices(query);
    }

    /**
     * Sets or replaces a weight override. Status overrides are not affected.
     *
     * @throws LimitExceededException if the maximum number of overrides has been reached
     */
    public AnswerHeader setWeightOverride(WeightOverrideRequest override) {
        return join(async.setWeightOverride(override), true);
    }

    /**
     * Removes the weight override with exactly this scope.
     *
     * @throws OverrideNotFoundException if no override has this scope
     */
    public AnswerHeader clearWeightOverride(WeightScope scope) {
        return join(async.clearWeightOverride(scope), true);
    }

    /** Sets or replaces the status override of a selection of instances, and returns its effect. */
    public DrainEffect drain(Drain drain) {
        return join(async.drain(drain), true);
    }

    /** Returns the effect that {@link #drain} would have, with each group's share of the calls before and after. Changes nothing. */
    public TrafficPreview<DrainEffect> previewTraffic(Drain drain) {
        return join(async.previewTraffic(drain), false);
    }

    /**
     * Removes the status override of exactly this selection. Other overrides that affect the same instances remain.
     *
     * @throws OverrideNotFoundException if no override has this selection
     */
    public AnswerHeader undrain(InstanceSelection selection) {
        return join(async.undrain(selection), true);
    }

    /** Sets or edits a weight override, and returns its effect. {@link #clearWeightOverride} removes it. */
    public ShiftEffect shiftTraffic(TrafficShift shift) {
        return join(async.shiftTraffic(shift), true);
    }

    /** Returns the effect that {@link #shiftTraffic} would have, with each group's share of the calls before and after. Changes nothing. */
    public TrafficPreview<ShiftEffect> previewTraffic(TrafficShift shift) {
        return join(async.previewTraffic(shift), false);
    }

    /** Returns one page of the weight overrides, with their shares. */
    public TrafficShiftPage listTrafficShifts(OverridesQuery query) {
        return join(async.listTrafficShifts(query), false);
    }

    /** Explains why instances of a service get no calls. Uses only the namespace, service, selector and read options of the query. */
    public TrafficExplanation explainTraffic(ServiceQuery query) {
        return join(async.explainTraffic(query), false);
    }

    /** Explains why an instance gets no calls. If it is not registered, {@link TrafficExplanation#matching} is 0. */
    public TrafficExplanation explainTraffic(InstanceKey key, ReadOptions read) {
        return join(async.explainTraffic(key, read), false);
    }

    /** Returns one page of the clients that watch a service or have recently read it in this cluster. Needs no quorum. */
    public ConsumerPage listConsumers(ConsumersQuery query) {
        return join(async.listConsumers(query), false);
    }

    /** Returns the remote clusters in failover order, with the mirrors of any reachable node. */
    public RemoteLinks listRemotes() {
        return join(async.listRemotes(), false);
    }

    /** Returns the remote clusters with the mirrors of the node at the given "host:port" address. Each node has its own mirrors. */
    public RemoteLinks listRemotes(String address) {
        return join(async.listRemotes(address), false);
    }

    /**
     * Adds or replaces a remote cluster, on all nodes.
     *
     * @param check whether a node first reads from the remote, and verifies that the old home has given up each namespace that the change
     *     takes away from it. The node changes nothing if that fails
     * @throws RegistryException with {@link ErrorReason#REMOTE_CHECK_FAILED} or {@link ErrorReason#NAMESPACE_IN_USE}
     * @throws LimitExceededException if the maximum number of remote clusters has been reached
     */
    public AnswerHeader setRemote(RemoteLink link, boolean check) {
        return join(async.setRemote(link, check), true);
    }

    /** Removes a remote cluster and its mirrors, with the check of {@link #removeRemote(String, boolean)}. */
    public AnswerHeader removeRemote(String name) {
        return removeRemote(name, true);
    }

    /**
     * Removes a remote cluster and its mirrors, on all nodes.
     *
     * @param check whether a node first verifies that the remote has given up its home namespaces. Pass false if it is permanently lost
     * @throws RegistryException with {@link ErrorReason#UNKNOWN_CLUSTER} or {@link ErrorReason#REMOTE_CHECK_FAILED}
     */
    public AnswerHeader removeRemote(String name, boolean check) {
        return join(async.removeRemote(name, check), true);
    }

    /**
     * Returns a snapshot of the counters and gauges of this client. Never blocks, and takes time proportional to the number of
     * registrations, watches and views. The values no longer change after the client is closed.
     */
    public ClientStats stats() {
        return runtime.stats();
    }

    /** Adds an observer that is notified of every call that completes from now on. */
    public void addCallObserver(CallObserver observer) {
        runtime.addObserver(observer);
    }

    /** Removes a call observer. It may still be notified of calls that are completing concurrently. */
    public void removeCallObserver(CallObserver observer) {
        runtime.removeObserver(observer);
    }

    /** Runs an action at the end of {@link #close}, or immediately if this client is closed. An exception from the action is ignored. */
    public void onClose(Runnable action) {
        runtime.onClose(action);
    }

    /**
     * Closes all registrations, which deregisters them unless their options prevent it, and releases all locks. Then cancels all views,
     * watches and calls. Blocks for at most the close timeout plus about four seconds. Has no effect if this client is already closed.
     */
    @Override
    public void close() {
        runtime.close();
    }

    /** A builder of {@link RegistryClient} instances. Not thread-safe. */
    public static final class Builder {

        private final List<String> addresses = new ArrayList<>();
        private final Map<String, ClientTlsFiles> tlsByCluster = new HashMap<>();
        private final Map<String, BearerToken> tokenByCluster = new HashMap<>();
        private final List<ClientInterceptor> interceptors = new ArrayList<>();
        private @Nullable DefaultNamespace namespace;
        private String name = "registry-client";
        private Duration callDeadline = Duration.ofSeconds(10);
        private Duration closeTimeout = Duration.ofSeconds(3);
        private @Nullable Duration attemptTimeout;
        private boolean learnMembers = true;
        private boolean listedAsConsumer = true;
        private @Nullable String reportedService;
        private @Nullable ClientTls tls;
        private @Nullable BearerToken token;

        private Builder() {}

        /**
         * Adds seed nodes as "host:port"; at least one is required. The client contacts them first, and falls back to them if no discovered
         * member is reachable.
         */
        public Builder addresses(String... more) {
            return addresses(Arrays.asList(more));
        }

        /** Adds seed nodes as "host:port"; at least one is required. */
        public Builder addresses(Collection<String> more) {
            addresses.addAll(more);
            return this;
        }

        /**
         * Sets the namespace of the keys and queries that name none. The default is the variable {@code REGISTRY_NAMESPACE}, then
         * "default".
         *
         * @throws IllegalArgumentException if the name is not a valid namespace
         */
        public Builder namespace(String namespace) {
            this.namespace = new DefaultNamespace(namespace);
            return this;
        }

        /**
         * Reads the settings that have no value yet from {@code REGISTRY_ADDRESSES}, {@code REGISTRY_TOKEN_FILE} or {@code REGISTRY_TOKEN},
         * {@code REGISTRY_CA}, {@code REGISTRY_CERT}, {@code REGISTRY_KEY} and {@code REGISTRY_REPORTED_SERVICE}. Without any address, the
         * client uses the local cluster.
         *
         * @throws IllegalArgumentException if a variable is invalid
         */
        public Builder fromEnvironment() {
            return fromEnvironment(System.getenv());
        }

        Builder fromEnvironment(Map<String, String> variables) {
            EnvironmentSettings environment = new EnvironmentSettings(variables);
            if (addresses.isEmpty()) {
                addresses.addAll(environment.addresses());
            }
            if (namespace == null) {
                namespace = DefaultNamespace.ofVariable(variables.get(DefaultNamespace.VARIABLE));
            }
            if (reportedService == null) {
                reportedService = environment
                        .find("REGISTRY_REPORTED_SERVICE")
                        .map(service -> ConsumerHeader.requireService("REGISTRY_REPORTED_SERVICE", service))
                        .orElse(null);
            }
            if (tls == null) {
                tls = environment.findTls().orElse(null);
            }
            if (token == null) {
                token = environment
                        .find("REGISTRY_TOKEN_FILE")
                        .map(file -> BearerToken.fromFile(Path.of(file)))
                        .or(() -> environment.find("REGISTRY_TOKEN").map(text -> BearerToken.of(() -> text)))
                        .orElse(null);
            }
            return this;
        }

        /**
         * Adds a gRPC interceptor to every connection, for example for tracing. It sees each attempt of a call, and also the streams of
         * renewals and watches. It must not block. As in gRPC, the last one that was added runs first.
         */
        public Builder interceptor(ClientInterceptor interceptor) {
            interceptors.add(Objects.requireNonNull(interceptor, "interceptor"));
            return this;
        }

        /** Sets the name of the client in logs, thread names and metrics. The default is "registry-client". */
        public Builder name(String name) {
            this.name = name;
            return this;
        }

        /**
         * Sets whether lookups and watches make this client a {@linkplain RegistryClient#listConsumers consumer} of their services. The
         * default is true. Disable it in a tool that inspects services without calling them.
         */
        public Builder listedAsConsumer(boolean listedAsConsumer) {
            this.listedAsConsumer = listedAsConsumer;
            return this;
        }

        /**
         * Sets the service under which this client is {@linkplain RegistryClient#listConsumers listed as a consumer}, or none if the name is
         * empty. The default is the service of the first instance that it {@linkplain RegistryClient#keepRegistered keeps registered}.
         *
         * @throws IllegalArgumentException if the name is not a valid service name
         */
        public Builder reportedService(String service) {
            this.reportedService = ConsumerHeader.requireService("reportedService", service);
            return this;
        }

        /** Sets the maximum duration of a call, including all retries. The default is 10 s. */
        public Builder callDeadline(Duration callDeadline) {
            this.callDeadline = callDeadline;
            return this;
        }

        /**
         * Sets the time to wait for one node, after which another is tried too. It grows while the cluster is slow, and must not exceed the
         * call deadline. The default is a fifth of the call deadline, but at most 2 s.
         */
        public Builder attemptTimeout(Duration attemptTimeout) {
            this.attemptTimeout = attemptTimeout;
            return this;
        }

        /** Sets the maximum time that closing waits for deregistrations. The default is 3 s. */
        public Builder closeTimeout(Duration closeTimeout) {
            this.closeTimeout = closeTimeout;
            return this;
        }

        /**
         * Sets whether the client discovers the cluster members and uses those that are reachable at their advertised addresses. The
         * default is true. The seed nodes from {@link #addresses} are always retained. If none of them is a member's own address, the
         * client stays with them.
         */
        public Builder learnMembers(boolean learnMembers) {
            this.learnMembers = learnMembers;
            return this;
        }

        /** Enables TLS for all nodes, including discovered ones, with no fallback to plaintext. The default is plaintext. */
        public Builder tls(ClientTls tls) {
            this.tls = Objects.requireNonNull(tls, "tls");
            return this;
        }

        /**
         * Authenticates with a registry token or a JWT. Without TLS the token is sent only to loopback addresses, and other nodes are
         * treated as unreachable.
         *
         * @param token supplies the token for each attempt and each stream; must be thread-safe and must not block
         */
        public Builder token(Supplier<String> token) {
            this.token = BearerToken.of(Objects.requireNonNull(token, "token"));
            return this;
        }

        /**
         * Authenticates like {@link #token}, with a token that is read from a file. A change to the file applies to the next call. While
         * the file is missing or empty, the previous token stays in use.
         *
         * @throws IllegalArgumentException if the file does not currently contain a token
         */
        public Builder tokenFile(Path file) {
            this.token = BearerToken.fromFile(file);
            return this;
        }

        /**
         * Authenticates like {@link #token}, with a token that no other cluster may receive. Each connection carries it only after the
         * node has reported both ids on that connection; any other node counts as unreachable. A call for a namespace whose home is
         * another cluster fails with {@link ErrorReason#WRONG_CLUSTER}, unless {@link #clusterToken} sets a token for that cluster.
         *
         * @param foundingId the bootstrap id of the cluster, which every response header has as {@code founding_id}
         */
        public Builder confinedToken(Supplier<String> token, String clusterId, long foundingId) {
            this.token = BearerToken.confined(
                    Objects.requireNonNull(token, "token"),
                    new ClusterIdentity(Objects.requireNonNull(clusterId, "clusterId"), foundingId));
            return this;
        }

        /** Replaces the settings of {@link #tls} for the home cluster with the given name. */
        public Builder clusterTls(String cluster, ClientTls tls) {
            tlsByCluster.put(
                    requireClusterName(cluster),
                    Objects.requireNonNull(tls, "tls").files());
            return this;
        }

        /** Replaces the token of {@link #token} for the home cluster with the given name. */
        public Builder clusterToken(String cluster, Supplier<String> token) {
            tokenByCluster.put(requireClusterName(cluster), BearerToken.of(Objects.requireNonNull(token, "token")));
            return this;
        }

        /**
         * Replaces the token for the home cluster with the given name by one that is read from a file, as by {@link #tokenFile}.
         *
         * @throws IllegalArgumentException if the file does not currently contain a token
         */
        public Builder clusterTokenFile(String cluster, Path file) {
            tokenByCluster.put(requireClusterName(cluster), BearerToken.fromFile(file));
            return this;
        }

        private static String requireClusterName(String cluster) {
            if (cluster.isEmpty()) {
                throw new IllegalArgumentException("cluster: empty (expected: the name of a remote cluster)");
            }
            return cluster;
        }

        /**
         * Builds the client. No connection is opened until the client is used.
         *
         * @throws IllegalArgumentException if an address or a duration is invalid, or if a TLS file cannot be read
         * @throws IllegalStateException if the application's gRPC, Protobuf or Netty is too old
         */
        public RegistryClient build() {
            DependencyCheck.run();
            Duration attempt = attemptTimeout == null ? ClientConfig.defaultAttempt(callDeadline) : attemptTimeout;
            return new RegistryClient(new ClientRuntime(
                    new ClientConfig(name, addresses, callDeadline, attempt, closeTimeout, learnMembers, tls),
                    new ClientCredentials(tls == null ? null : tls.files(), token, tlsByCluster, tokenByCluster),
                    namespace == null
                            ? DefaultNamespace.ofVariable(System.getenv(DefaultNamespace.VARIABLE))
                            : namespace,
                    new ConsumerInterceptor(listedAsConsumer, reportedService),
                    List.copyOf(interceptors)));
        }
    }
}
