package io.serviceregistry.node.traffic;

import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The instances of a service that get no calls, grouped by cause.
 *
 * @param matching the number of instances that were examined
 * @param affected the number of them that have a cause
 * @param groups the causes that decide for the most instances come first
 * @param omitted the number of groups beyond the limit
 */
public record ExclusionReport(int matching, int affected, List<Group> groups, int omitted) {

    /** Bounds the size of a response, together with {@link #MAX_EXAMPLES}. */
    static final int MAX_GROUPS = 50;

    static final int MAX_EXAMPLES = 20;

    /** Bounds the work for a whole service, because each masked override of each instance costs another search. */
    static final int MAX_OVERRIDES_PER_INSTANCE = 3;

    /** The instances that have one cause. Does not change after the report is built. */
    public static final class Group {
        private final ExclusionCause cause;
        private final List<InstanceSpec> examples = new ArrayList<>();
        private int affected;
        private int decided;

        private Group(ExclusionCause cause) {
            this.cause = cause;
        }

        public ExclusionCause cause() {
            return cause;
        }

        public int affected() {
            return affected;
        }

        /** Returns the number of instances for which this cause takes precedence. */
        public int decided() {
            return decided;
        }

        public ExclusionCause.Description description() {
            return cause.describe(examples.get(0));
        }

        /** Returns the ids of the first instances. */
        public List<String> instanceIds() {
            return examples.stream().map(each -> each.key().instanceId()).toList();
        }

        /** Returns the commands that end the cause for the instances in {@link #instanceIds}. */
        public List<String> commands() {
            return examples.stream()
                    .flatMap(each -> cause.findCommand(each.key()).stream())
                    .distinct()
                    .toList();
        }

        private void add(InstanceSpec instance, boolean decides) {
            affected++;
            decided += decides ? 1 : 0;
            if (examples.size() < MAX_EXAMPLES) {
                examples.add(instance);
            }
        }
    }

    /**
     * Reads every instance of the service, so it must not run on an event loop.
     *
     * @param instanceId empty for all instances
     * @param selector selects the instances among which the callers choose
     * @param mayOperate returns true if the overrides of a scope may be disclosed
     */
    public static ExclusionReport of(
            CatalogView view,
            ServiceKey service,
            String instanceId,
            Predicate<InstanceSpec> selector,
            Predicate<OverrideScope> mayOperate) {
        List<InstanceView> candidates = view.instancesOf(service).stream()
                .filter(each -> selector.test(each.instance().spec()))
                .toList();
        ExclusionFinder finder = new ExclusionFinder(view, service, candidates, mayOperate);
        List<InstanceView> matching = instanceId.isEmpty()
                ? candidates
                : candidates.stream()
                        .filter(each -> each.instance().key().instanceId().equals(instanceId))
                        .toList();
        int maxOverrides = matching.size() == 1 ? MAX_GROUPS : MAX_OVERRIDES_PER_INSTANCE;
        Map<ExclusionCause, Group> groups = new LinkedHashMap<>();
        int affected = 0;
        for (InstanceView each : matching) {
            List<ExclusionCause> causes = finder.causesOf(each, maxOverrides);
            affected += causes.isEmpty() ? 0 : 1;
            for (int i = 0; i < causes.size(); i++) {
                groups.computeIfAbsent(causes.get(i), Group::new)
                        .add(each.instance().spec(), i == 0);
            }
        }
        List<Group> listed = groups.values().stream()
                .sorted(Comparator.comparingInt(Group::decided)
                        .thenComparingInt(Group::affected)
                        .reversed())
                .limit(MAX_GROUPS)
                .toList();
        return new ExclusionReport(matching.size(), affected, listed, groups.size() - listed.size());
    }
}
