package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.ParsedDnsName;
import io.serviceregistry.node.protocol.dns.wire.SrvTarget;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The DNS records of the cluster's members, which are the instances of the service {@code consul} and Consul nodes named by their ids. */
record ConsulServerRecords(DnsConfig config, Supplier<List<ClusterMember>> members) {

    /** Returns the records of a name that refers to the local members, or empty if it does not or the caller may not discover them. */
    Optional<DnsRecordSet> find(AuthorizedReadView from, ParsedDnsName subject) {
        String service = ConsulOriginFields.SERVER_SERVICE;
        String namespace = config.protocol().namespace();
        if (!from.origin().isLocal()
                || !subject.namespaceOr(namespace).equals(namespace)
                || !from.permissions().canDiscover(new ServiceKey(namespace, service))) {
            return Optional.empty();
        }
        if (subject.isService()) {
            return subject.name().equals(service) && subject.tag().isEmpty() ? ofService() : Optional.empty();
        }
        for (ClusterMember member : members.get()) {
            if (subject.kind() == ParsedDnsName.Kind.NODE && member.id().equalsIgnoreCase(subject.name())) {
                return host(member).map(DnsRecordSet::of);
            }
            if (subject.kind() == ParsedDnsName.Kind.REVERSE && host(member).equals(DnsHost.ofHex(subject.name()))) {
                return Optional.of(DnsRecordSet.pointingTo(member.id() + ".node"));
            }
        }
        return Optional.empty();
    }

    private Optional<DnsRecordSet> ofService() {
        List<SrvTarget> targets = members.get().stream()
                .flatMap(member -> host(member)
                        .map(host -> new SrvTarget(host, member.raft().port(), 1))
                        .stream())
                .toList();
        return targets.isEmpty()
                ? Optional.empty()
                : Optional.of(new DnsRecordSet(
                        targets,
                        targets.stream()
                                .map(SrvTarget::host)
                                .distinct()
                                .collect(Collectors.groupingBy(DnsHost::type))));
    }

    private static Optional<DnsHost> host(ClusterMember member) {
        return DnsHost.of(member.raft().host().toLowerCase(Locale.ROOT));
    }
}
