package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ServiceSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A client-side load balancer that chooses the instance for each call to a service. A pipeline of stages filters the known instances to
 * candidates, and a {@link PickPolicy} picks one of them. The stages run in this order:
 *
 * <ol>
 *   <li>{@link PanicRule} keeps the healthy instances or, in panic mode, all that might still respond.
 *   <li>{@link OutlierEjection} removes instances whose calls fail.
 *   <li>{@link ZonePreference}, if configured, keeps the caller's zone. It follows ejection, so that calls leave a failing zone.
 *   <li>The application's own stages run last.
 * </ol>
 *
 * <p>{@link #call} reports the result of a call, and repeats it elsewhere if it could not connect. For asynchronous calls and other retries,
 * use {@link #choose()} and {@link Choice#another}.
 *
 * <p>This class is thread-safe. The stages run on the choosing thread, and only if the snapshot or a stage's {@linkplain Stage#epoch epoch}
 * has changed, or a warm-up has advanced. Otherwise a choice takes no lock and allocates only the {@link Choice}.
 */
public final class Balancer {
    /** The maximum number of instances to which {@link #call} tries to connect. Each attempt may take a whole connect timeout. */
    public static final int MAX_ATTEMPTS = 3;

    /** Bounds the pickers that {@link #chooseAmong} retains. A further list gets a new picker for each call. */
    private static final int MAX_SUBSETS = 64;

    private final String name;
    private final Supplier<ServiceSnapshot> current;
    private final PickPolicy policy;
    private final List<Stage> stages;
    private final List<CallListener> listeners;
    private final @Nullable OutlierEjection outliers;
    private final InFlightCounters counts = new InFlightCounters();
    private volatile CachedCandidates cached =
            new CachedCandidates(ServiceSnapshot.NONE, -1, List.of(), List.of(), null, null, Map.of());

    private Balancer(Builder builder) {
        this.name = builder.name;
        this.current = builder.current;
        this.policy = builder.policy;
        this.outliers = builder.outliers == null && builder.ejects ? OutlierEjection.defaults() : builder.outliers;
        List<CallListener> allListeners = new ArrayList<>(builder.listeners);
        List<Stage> inOrder = new ArrayList<>();
        inOrder.add(builder.health);
        if (outliers != null) {
            inOrder.add(outliers);
            allListeners.add(0, outliers);
        }
        if (builder.zone != null) {
            inOrder.add(builder.zone);
        }
        inOrder.addAll(builder.stages);
        this.stages = List.copyOf(inOrder);
        this.listeners = List.copyOf(allListeners);
    }

    /**
     * Returns a builder of a balancer over the given source of snapshots, such as {@code view::current}. The supplier is invoked for every
     * choice, so it must not block, and it must return the same object until the instances change.
     */
    public static Builder over(Supplier<ServiceSnapshot> current) {
        return new Builder(current);
    }

    /**
     * Sends a blocking request to a chosen instance, and reports the result. A {@linkplain ConnectFailures#isTransportFailure network
     * error or a deadline} counts as a failure of the instance, and any other exception is not counted. If the request could not connect, it
     * goes to another instance, so {@code request} must make only one call, and must not consume its body before it has a connection.
     * A test connection first confirms that the instance is unreachable, rather than the target of a redirect.
     *
     * @throws NoInstanceException if no instance is available
     * @throws E the failure of the last attempt
     */
    public <T, E extends Exception> T call(BalancedCall<T, E> request) throws E {
        return call(request, MAX_ATTEMPTS);
    }

    /**
     * Sends a request as {@link #call} does, but never repeats it. Use this method if {@code request} consumes a stream before it connects,
     * or has another effect.
     *
     * @throws NoInstanceException if no instance is available
     * @throws E the failure of the request
     */
    public <T, E extends Exception> T callOnce(BalancedCall<T, E> request) throws E {
        return call(request, 1);
    }

    private <T, E extends Exception> T call(BalancedCall<T, E> request, int maxAttempts) throws E {
        boolean alreadyInterrupted = Thread.currentThread().isInterrupted();
        Choice next = choose();
        for (int attempt = 1; ; attempt++) {
            Choice choice = next;
            try {
                T response = request.send(choice);
                choice.succeeded();
                return response;
            } catch (Exception failure) {
                boolean repeats = attempt < maxAttempts && ConnectFailures.wasNotSent(failure);
                if (repeats
                        && choice.findCalledEndpoint()
                                .filter(EndpointProbe::acceptsConnections)
                                .isPresent()) {
                    throw failure; // another address has failed, such as the target of a redirect
                }
                if (!alreadyInterrupted && countsAgainstInstance(failure)) {
                    choice.failed();
                }
                if (!repeats) {
                    throw failure;
                }
                try {
                    next = choice.another();
                } catch (NoInstanceException none) {
                    failure.addSuppressed(none);
                    throw failure;
                }
            } finally {
                choice.close();
            }
        }
    }

    private boolean countsAgainstInstance(Exception failure) {
        return ConnectFailures.isTransportFailure(failure)
                && (outliers == null || !ConnectFailures.isCancellation(failure) || outliers.countCancellation());
    }

    /**
     * Chooses the instance for a new call, which counts as in flight until the returned choice is completed or closed.
     *
     * @throws NoInstanceException if no instance is available
     */
    public Choice choose() {
        CachedCandidates list = currentCandidates();
        Picker picker = list.picker();
        if (picker == null) {
            throw new NoInstanceException(name, list.snapshot(), list.selections(), 0);
        }
        return start(picker, Set.of());
    }

    /**
     * Chooses an instance that is not in {@code tried}, for a retry. If all candidates have been tried, falls back to instances that later
     * stages filtered out, such as those in other zones, and finally to expired instances that self-preservation retains. Uses a separate
     * picker, so that retries do not disturb the rotation of other calls.
     *
     * @throws NoInstanceException if all healthy instances (in panic mode, all that might respond) have been tried
     */
    public Choice choose(Set<InstanceKey> tried) {
        if (tried.isEmpty()) {
            return choose();
        }
        CachedCandidates list = currentCandidates();
        return start(pickerOver(list.bestMatching(key -> !tried.contains(key)), list, tried), tried);
    }

    /**
     * Chooses one of the instances that a framework has already filtered, other than those in {@code tried}. They are matched to the snapshot
     * by key. An instance that a stage has removed, or that the snapshot lacks, is chosen only if no other is offered. To retry, call this
     * method again: {@link Choice#another} considers all instances.
     *
     * @throws NoInstanceException if all offered instances have been tried
     */
    public Choice chooseAmong(List<Instance> offered, Set<InstanceKey> tried) {
        CachedCandidates list = currentCandidates();
        List<Instance> untried = CachedCandidates.matching(offered, key -> !tried.contains(key));
        Set<InstanceKey> keys = untried.stream().map(Instance::key).collect(Collectors.toSet());
        Picker picker = list.subsetPickers().get(keys);
        if (picker == null) {
            List<Instance> known = list.bestMatching(keys::contains);
            picker = pickerOver(known.isEmpty() ? untried : known, list, tried);
            if (!known.isEmpty() && list.subsetPickers().size() < MAX_SUBSETS) {
                list.subsetPickers().put(keys, picker);
            }
        }
        return start(picker, tried);
    }

    private Picker pickerOver(List<Instance> instances, CachedCandidates list, Set<InstanceKey> tried) {
        if (instances.isEmpty()) {
            throw new NoInstanceException(name, list.snapshot(), list.selections(), tried.size());
        }
        return policy.over(counts.candidates(instances));
    }

    private Choice start(Picker picker, Set<InstanceKey> tried) {
        Candidate candidate = picker.pick();
        if (outliers != null) {
            outliers.onChosen(candidate.instance());
        }
        return new Choice(this, candidate, Set.copyOf(tried));
    }

    /** Returns the instances that may currently be chosen, with their numbers of in-flight calls. */
    public List<Candidate> candidates() {
        return currentCandidates().candidates();
    }

    /** Returns the result of each stage in pipeline order, for logs and metrics. */
    public List<Selection> selections() {
        return currentCandidates().selections();
    }

    List<CallListener> listeners() {
        return listeners;
    }

    /** Returns the number of registrations that have an in-flight call counter. */
    int trackedCount() {
        return counts.size();
    }

    private CachedCandidates currentCandidates() {
        CachedCandidates list = cached;
        return list.isCurrent(current.get(), epoch()) ? list : recompute();
    }

    /** Reruns the stages. Synchronized, and rereads the snapshot under the lock, so that an older result never replaces a newer one. */
    private synchronized CachedCandidates recompute() {
        ServiceSnapshot snapshot = current.get();
        long epoch = epoch(); // read first, so that a concurrent change forces another run
        if (cached.isCurrent(snapshot, epoch)) {
            return cached;
        }
        List<Selection> selections = new ArrayList<>();
        List<Instance> instances = snapshot.all();
        for (Stage stage : stages) {
            Selection selection = stage.select(instances);
            selections.add(selection);
            instances = selection.instances();
        }
        counts.prune(snapshot.all());
        WarmupStep step = WarmupStep.firstToEnd(snapshot.all()); // before the candidates read their weights
        List<Candidate> candidates = counts.candidates(instances);
        Picker picker = candidates.isEmpty() ? null : policy.over(candidates);
        cached = new CachedCandidates(
                snapshot, epoch, List.copyOf(selections), candidates, picker, step, new ConcurrentHashMap<>());
        return cached;
    }

    private long epoch() {
        long sum = 0;
        for (Stage stage : stages) {
            sum += stage.epoch();
        }
        return sum;
    }

    /**
     * A builder of {@link Balancer} instances. The default is weighted round robin over the healthy instances, with outlier ejection, and
     * with panic mode if none is healthy. Not thread-safe.
     */
    public static final class Builder {

        private final Supplier<ServiceSnapshot> current;
        private final List<Stage> stages = new ArrayList<>();
        private final List<CallListener> listeners = new ArrayList<>();
        private String name = "the service";
        private PickPolicy policy = Policies.weighted();
        private boolean ejects = true;
        private Stage health = PanicRule.DEFAULT;
        private @Nullable OutlierEjection outliers;
        private @Nullable ZonePreference zone;

        private Builder(Supplier<ServiceSnapshot> current) {
            this.current = Objects.requireNonNull(current, "current");
        }

        /** Sets the service name that exception messages use. */
        public Builder name(String name) {
            this.name = name;
            return this;
        }

        /** Sets the policy that picks one of the candidates. The default is {@link Policies#weighted()}. */
        public Builder policy(PickPolicy policy) {
            this.policy = policy;
            return this;
        }

        /**
         * Sets the fraction of healthy instances below which the balancer enters panic mode and also calls unhealthy ones. The default of 0
         * panics only if no instance is healthy.
         *
         * @throws IllegalArgumentException if {@code share} is not between 0 and 1
         */
        public Builder panicBelow(double share) {
            this.health = new PanicRule(share);
            return this;
        }

        /** Replaces the first stage, which selects instances by their health. The default is {@link PanicRule#DEFAULT}. */
        public Builder health(Stage health) {
            this.health = health;
            return this;
        }

        /** Disables panic mode, so that an unhealthy instance is never chosen. */
        public Builder withoutPanic() {
            this.health = PanicRule.never();
            return this;
        }

        /**
         * Replaces {@link OutlierEjection#defaults()}. Ejection needs the result of every call, from {@link Balancer#call},
         * {@link Choice#succeeded} or {@link Choice#failed}.
         */
        public Builder outliers(OutlierEjection outliers) {
            this.outliers = outliers;
            return this;
        }

        /** Disables the ejection of failing instances. */
        public Builder withoutOutliers() {
            this.outliers = null;
            this.ejects = false;
            return this;
        }

        /** Prefers instances in the given zone while it has a healthy one. An empty zone, the default, means no preference. */
        public Builder zone(String zone) {
            return zone(ZonePreference.of(zone));
        }

        /** Prefers instances in one zone while it has as many healthy instances as the preference requires. */
        public Builder zone(ZonePreference zone) {
            this.zone = zone;
            return this;
        }

        /** Appends a custom filter stage, which runs after the built-in stages. */
        public Builder stage(Stage stage) {
            stages.add(stage);
            return this;
        }

        /** Adds a listener that is notified of the result of each call. */
        public Builder listener(CallListener listener) {
            listeners.add(listener);
            return this;
        }

        /** Builds the load balancer. */
        public Balancer build() {
            return new Balancer(this);
        }
    }
}
