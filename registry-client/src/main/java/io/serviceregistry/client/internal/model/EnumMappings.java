package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.NodeRole;
import io.serviceregistry.client.Probe;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.proto.v1.ProbeKind;

/** The mappings between protobuf enums and the client's public enums. */
final class EnumMappings {

    static final EnumMapping<io.serviceregistry.proto.v1.ReportedStatus, ReportedStatus> REPORTED_STATUS =
            new EnumMapping<>(io.serviceregistry.proto.v1.ReportedStatus.class, ReportedStatus.UNRECOGNIZED);
    static final EnumMapping<io.serviceregistry.proto.v1.EffectiveStatus, EffectiveStatus> EFFECTIVE_STATUS =
            new EnumMapping<>(io.serviceregistry.proto.v1.EffectiveStatus.class, EffectiveStatus.UNRECOGNIZED);
    static final EnumMapping<io.serviceregistry.proto.v1.CheckStatus, CheckStatus> CHECK_STATUS =
            new EnumMapping<>(io.serviceregistry.proto.v1.CheckStatus.class, CheckStatus.UNRECOGNIZED);
    static final EnumMapping<io.serviceregistry.proto.v1.ChangeReason, ChangeReason> CHANGE_REASON =
            new EnumMapping<>(io.serviceregistry.proto.v1.ChangeReason.class, ChangeReason.UNRECOGNIZED);
    static final EnumMapping<io.serviceregistry.proto.v1.NodeRole, NodeRole> NODE_ROLE =
            new EnumMapping<>(io.serviceregistry.proto.v1.NodeRole.class, NodeRole.UNRECOGNIZED);
    static final EnumMapping<io.serviceregistry.proto.v1.RenewalStatus, RenewalStatus> RENEWAL_STATUS =
            new EnumMapping<>(io.serviceregistry.proto.v1.RenewalStatus.class, RenewalStatus.UNRECOGNIZED);
    static final EnumMapping<io.serviceregistry.proto.v1.EmptyReason, EmptyReason> EMPTY_REASON =
            new EnumMapping<>(io.serviceregistry.proto.v1.EmptyReason.class, EmptyReason.UNRECOGNIZED);
    static final EnumMapping<io.serviceregistry.proto.v1.InstanceFilter, InstanceFilter> INSTANCE_FILTER =
            new EnumMapping<>(io.serviceregistry.proto.v1.InstanceFilter.class, InstanceFilter.HEALTHY);
    static final EnumMapping<io.serviceregistry.proto.v1.Consistency, ReadOptions.Consistency> CONSISTENCY =
            new EnumMapping<>(io.serviceregistry.proto.v1.Consistency.class, ReadOptions.Consistency.LINEARIZABLE);

    static final EnumMapping<io.serviceregistry.proto.v1.WatchEventKind, InstanceEvent.Kind> EVENT_KIND =
            new EnumMapping<>(io.serviceregistry.proto.v1.WatchEventKind.class, InstanceEvent.Kind.UNRECOGNIZED);

    static final EnumMapping<ProbeKind, Probe.Kind> PROBE_KIND =
            new EnumMapping<>(ProbeKind.class, Probe.Kind.UNRECOGNIZED);

    private EnumMappings() {}
}
