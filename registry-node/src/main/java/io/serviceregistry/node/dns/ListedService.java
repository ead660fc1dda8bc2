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
import java.util.Objects;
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

    /** Only the addresses that {@code former} has not read are read, and its records stay where a change has not touched them. */
    ListedService(ServiceView service, DnsConfig config, @Nullable ListedService former) {
        List<InstanceView> instances = service.instances();
        this.service = service;
        this.config = config;
        this.bySpec = new IdentityHashMap<>(instances.size());
        for (InstanceView instance : instances) {
            InstanceSpec spec = instance.instance().spec();
            size += 1 + spec.tags().size();
            if (isListed(instance)) {
                Target known = former == null ? null : former.bySpec.get(spec);
                if (known != null) {
                    add(spec, known);
                } else {
                    Target.of(spec).ifPresent(target -> add(spec, target));
                }
            }
        }
        if (former != null) {
            keepRecordsOf(former);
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

    private void keepRecordsOf(ListedService former) {
        former.records.forEach((tag, made) -> {
            if (Objects.equals(byTag.get(tag), former.byTag.get(tag))) {
                records.put(tag, made);
            }
        });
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
