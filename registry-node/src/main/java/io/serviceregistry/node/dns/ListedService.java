package io.serviceregistry.node.dns;

import io.serviceregistry.node.config.DnsConfig;
import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.view.ServiceView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The instances that DNS lists of a service at one moment. The records of a tag are made when they are first asked for. */
final class ListedService {
    private static final String ANY_TAG = "";

    private final ServiceView service;
    private final DnsConfig config;
    private final IdentityHashMap<InstanceSpec, Target> bySpec;
    private final Map<String, List<Target>> byTag = new HashMap<>();
    private final Map<String, Records> records = new HashMap<>();
    private int size;

    /** Only the addresses that {@code former} has not read are read. */
    ListedService(ServiceView service, DnsConfig config, @Nullable ListedService former) {
        List<InstanceView> instances = service.instances();
        this.service = service;
        this.config = config;
        this.bySpec = new IdentityHashMap<>(instances.size());
        for (InstanceView instance : instances) {
            InstanceSpec spec = instance.instance().spec();
            size += 1 + spec.tags().size();
            if (isListed(instance)) {
                Optional.ofNullable(former)
                        .map(known -> known.bySpec.get(spec))
                        .or(() -> Target.of(spec))
                        .ifPresent(target -> add(spec, target));
            }
        }
    }

    boolean shows(ServiceView current) {
        return service.isMadeOfTheSameAs(current);
    }

    /** Its instances and their tags. */
    int size() {
        return size;
    }

    /** Of a tag in lower case; of all instances for the empty one. */
    Optional<Records> find(String tag) {
        return Optional.ofNullable(byTag.get(tag))
                .map(targets -> records.computeIfAbsent(tag, first -> Records.of(targets, config.weightScale())));
    }

    private void add(InstanceSpec spec, Target target) {
        bySpec.put(spec, target);
        byTag.computeIfAbsent(ANY_TAG, first -> new ArrayList<>()).add(target);
        for (String tag : spec.tags()) {
            byTag.computeIfAbsent(tag.toLowerCase(Locale.ROOT), first -> new ArrayList<>())
                    .add(target);
        }
    }

    /** By the checks, since the status of a held instance is LAPSED whatever they say. */
    private boolean isListed(InstanceView instance) {
        return instance.answersAsHealthy()
                && (!config.onlyPassing()
                        || instance.instance().spec().checks().stream()
                                .allMatch(check -> check.status() == CheckStatus.PASSING));
    }
}
