package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ServiceSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client-side load balancer that chooses the instance for each call to a service. A pipeline of stages filters the known instances to
 * candidates, and a {@link PickPolicy} picks one of them. The stages run in this order:
 *
 * <ol>
 *   <li>{@link PanicRule} keeps the healthy instances or, in panic mode, all that might still respond.
 *   <li>{@link OutlierEjection}, if configured, removes instances whose calls fail.
 *   <li>{@link ZonePreference}, if configured, keeps the caller's zone. It follows ejection, so that calls leave a failing zone.
 *   <li>The application's own stages run last.
 * </ol>
 *
 * <p>The balancer makes no calls and no retries. To retry on a different instance, use {@link Choice#another}.
 *
 * <p>This class is thread-safe. The stages run on the choosing thread, and only if the snapshot or a stage's {@linkplain Stage#epoch epoch}
 * has changed. Otherwise a choice takes no lock and allocates only the {@link Choice}.
 */
public final class Balancer {

    private final String name;
    private final Supplier<ServiceSnapshot> current;
    private final PickPolicy policy;
    private final List<Stage> stages;
    private final List<CallListener> listeners;
    private final InFlightCounters counts = new InFlightCounters();
    private volatile CachedCandidates cached =
            new CachedCandidates(ServiceSnapshot.NONE, -1, List.of(), List.of(), null);

    private Balancer(Builder builder) {
        this.name = builder.name;
        this.current = builder.current;
        this.policy = builder.policy;
        List<CallListener> allListeners = new ArrayList<>(builder.listeners);
        List<Stage> inOrder = new ArrayList<>();
        inOrder.add(builder.health);
        if (builder.outliers != null) {
            inOrder.add(builder.outliers);
            allListeners.add(0, builder.outliers);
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
        return new Choice(this, picker.pick(), Set.of());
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
        List<Candidate> left = list.candidates().stream()
                .filter(candidate -> !tried.contains(candidate.instance().key()))
                .toList();
        if (left.isEmpty()) {
            left = untried(list.selections().get(0).instances(), tried);
        }
        if (left.isEmpty()) {
            left = untried(list.snapshot().healthy(), tried);
        }
        if (left.isEmpty()) {
            throw new NoInstanceException(name, list.snapshot(), list.selections(), tried.size());
        }
        return new Choice(this, policy.over(left).pick(), Set.copyOf(tried));
    }

    private List<Candidate> untried(List<Instance> instances, Set<InstanceKey> tried) {
        return counts.candidates(instances.stream()
                .filter(instance -> !tried.contains(instance.key()))
                .toList());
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
        List<Candidate> candidates = counts.candidates(instances);
        Picker picker = candidates.isEmpty() ? null : policy.over(candidates);
        cached = new CachedCandidates(snapshot, epoch, List.copyOf(selections), candidates, picker);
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
     * A builder of {@link Balancer} instances. The default is round robin over the healthy instances, with panic mode if none is healthy.
     * Not thread-safe.
     */
    public static final class Builder {

        private final Supplier<ServiceSnapshot> current;
        private final List<Stage> stages = new ArrayList<>();
        private final List<CallListener> listeners = new ArrayList<>();
        private String name = "the service";
        private PickPolicy policy = Policies.roundRobin();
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

        /** Sets the policy that picks one of the candidates. The default is round robin. */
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

        /** Disables panic mode, so that an unhealthy instance is never chosen. */
        public Builder withoutPanic() {
            this.health = PanicRule.never();
            return this;
        }

        /**
         * Enables the ejection of failing instances, which is off by default. The application must then report every call with
         * {@link Choice#succeeded} or {@link Choice#failed}.
         */
        public Builder outliers(OutlierEjection outliers) {
            this.outliers = outliers;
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
