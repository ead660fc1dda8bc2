package io.serviceregistry.node.dns;

import io.serviceregistry.node.config.DnsConfig;
import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.ServiceView;
import io.serviceregistry.node.service.ReadView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The records of services. They are kept until the service changes, so a question costs what its answer holds, however large the service.
 * Confined to the door's thread.
 */
final class ServiceRecords {
    /** Instances and tags of the kept services, twice the default size of a registry; the service asked for least recently goes. */
    private static final int MAX_KEPT = 200_000;

    private static final String ANY_TAG = "";

    private record Kept(ServiceView service, Map<String, Records> byTag, int size) {}

    private final DnsConfig config;
    private final Map<ServiceKey, Kept> kept = new LinkedHashMap<>(16, 0.75f, true);
    private long keptSize;

    ServiceRecords(DnsConfig config) {
        this.config = config;
    }

    /** Empty without a healthy instance that the caller may see. */
    Optional<Records> find(ReadView from, Subject subject) {
        for (Subject reading : readings(subject)) {
            Optional<ServiceKey> service = Spellings.find(from, key(reading));
            if (service.isPresent()) {
                return Optional.ofNullable(byTag(from.view(), service.get()).get(reading.tag()));
            }
        }
        return Optional.empty();
    }

    /** True when the caller may not know whether there is such a service. */
    boolean isHidden(ReadView from, Subject subject) {
        return readings(subject).stream()
                .map(this::key)
                .noneMatch(key ->
                        from.rights().show(key) || Spellings.find(from, key).isPresent());
    }

    /** The longest name of a service first. */
    private static List<Subject> readings(Subject subject) {
        List<Subject> readings = new ArrayList<>(List.of(subject));
        if (subject.kind() == Subject.Kind.TAG_AND_SERVICE) {
            String name = subject.name();
            for (int dot = name.indexOf('.'); dot >= 0; dot = name.indexOf('.', dot + 1)) {
                readings.add(new Subject(Subject.Kind.SERVICE, name.substring(dot + 1), name.substring(0, dot)));
            }
        }
        return readings;
    }

    private ServiceKey key(Subject reading) {
        return new ServiceKey(config.door().namespace(), reading.name());
    }

    private Map<String, Records> byTag(CatalogView view, ServiceKey key) {
        ServiceView service = view.service(key).orElseThrow();
        Kept former = kept.get(key);
        if (former != null && former.service().isMadeOfTheSameAs(service)) {
            return former.byTag();
        }
        Kept made = make(service);
        kept.put(key, made);
        keptSize += made.size() - (former == null ? 0 : former.size());
        Iterator<Kept> oldest = kept.values().iterator();
        while (keptSize > MAX_KEPT && kept.size() > 1) {
            keptSize -= oldest.next().size();
            oldest.remove();
        }
        return made.byTag();
    }

    private Kept make(ServiceView service) {
        Map<String, List<Target>> targets = new HashMap<>();
        int size = 0;
        for (InstanceView instance : service.instances()) {
            InstanceSpec spec = instance.instance().spec();
            size += 1 + spec.tags().size();
            Optional<Target> target = isListed(instance) ? Target.of(spec) : Optional.empty();
            if (target.isPresent()) {
                targets.computeIfAbsent(ANY_TAG, first -> new ArrayList<>()).add(target.get());
                for (String tag : spec.tags()) {
                    targets.computeIfAbsent(tag.toLowerCase(Locale.ROOT), first -> new ArrayList<>())
                            .add(target.get());
                }
            }
        }
        Map<String, Records> byTag = new HashMap<>();
        targets.forEach((tag, tagged) -> byTag.put(tag, Records.of(tagged, config.weightScale())));
        return new Kept(service, byTag, size);
    }

    /** By the checks, since the status of a held instance is LAPSED whatever they say. */
    private boolean isListed(InstanceView instance) {
        return instance.answersAsHealthy()
                && (!config.onlyPassing()
                        || instance.instance().spec().checks().stream()
                                .allMatch(check -> check.status() == CheckStatus.PASSING));
    }
}
