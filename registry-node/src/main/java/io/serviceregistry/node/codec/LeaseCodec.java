package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.corrupt;
import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.require;
import static io.serviceregistry.node.codec.DecodedFieldValidator.requireAtMost;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.lease.LeaseOwner;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.lease.state.ReplacedLease;
import io.serviceregistry.node.core.lock.SessionName;
import io.serviceregistry.proto.log.v1.LeaseRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import io.serviceregistry.proto.log.v1.ReplacedLeaseRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the commands and snapshot records of the lease domain to and from protobuf. */
final class LeaseCodec {
    private LeaseCodec() {}

    static void register(CommandCodecRegistry formats) {
        formats.encoder(RenewLeases.class, LeaseCodec::encodeRenew);
        formats.decoder(CommandCase.RENEW, LoggedCommand::getRenew, LeaseCodec::renew);
        formats.encoder(ExpireLeases.class, LeaseCodec::encodeExpire);
        formats.decoder(CommandCase.EXPIRE, LoggedCommand::getExpire, LeaseCodec::expire);
        formats.encoder(
                BeginTerm.class, (command, out) -> out.getBeginTermBuilder().setProposerTerm(command.proposerTerm()));
        formats.decoder(
                CommandCase.BEGIN_TERM, LoggedCommand::getBeginTerm, proto -> new BeginTerm(proto.getProposerTerm()));
    }

    private static void encodeRenew(RenewLeases command, LoggedCommand.Builder out) {
        var renew = io.serviceregistry.proto.log.v1.RenewLeases.newBuilder();
        long previous = 0;
        for (int i = 0; i < command.size(); i++) {
            long leaseId = command.leaseId(i);
            renew.addLeaseIdDeltas(leaseId - previous);
            previous = leaseId;
        }
        out.setRenew(renew.setRightsBefore(command.policyBefore()));
    }

    private static RenewLeases renew(io.serviceregistry.proto.log.v1.RenewLeases proto) {
        int count = proto.getLeaseIdDeltasCount();
        requireAtMost(RenewLeases.MAX_LEASES, count, proto, "leases");
        long[] leaseIds = new long[count];
        long leaseId = 0;
        for (int i = 0; i < count; i++) {
            long previous = leaseId;
            leaseId += proto.getLeaseIdDeltas(i);
            if (i > 0 && leaseId <= previous) {
                throw corrupt(proto, "lease id " + leaseId + " at " + i + " (expected: > " + previous + ')');
            }
            leaseIds[i] = leaseId;
        }
        return new RenewLeases(leaseIds, proto.getRightsBefore());
    }

    private static void encodeExpire(ExpireLeases command, LoggedCommand.Builder out) {
        var expire = out.getExpireBuilder().setProposerTerm(command.proposerTerm());
        for (LeaseExpiryCandidate lease : command.leases()) {
            expire.addLeasesBuilder().setLeaseId(lease.id()).setRenewals(lease.renewals());
        }
    }

    private static ExpireLeases expire(io.serviceregistry.proto.log.v1.ExpireLeases proto) {
        int count = proto.getLeasesCount();
        requireAtMost(ExpireLeases.MAX_LEASES, count, proto, "leases");
        List<LeaseExpiryCandidate> leases = new ArrayList<>(count);
        for (io.serviceregistry.proto.log.v1.LeaseRef lease : proto.getLeasesList()) {
            rejectUnknown(lease);
            leases.add(new LeaseExpiryCandidate(lease.getLeaseId(), lease.getRenewals()));
        }
        return new ExpireLeases(proto.getProposerTerm(), leases);
    }

    static LeaseRecord toProto(Lease lease) {
        LeaseRecord.Builder proto = LeaseRecord.newBuilder()
                .setLeaseId(lease.id())
                .setTtlMillis(lease.ttlMillis())
                .setRenewals(lease.renewals());
        if (lease.owner() instanceof SessionName session) {
            proto.setSession(LockCodec.toProto(session.name()));
        } else {
            proto.setKey(toProto(lease.owner()));
        }
        if (lease.deadlineMillis() != Lease.NO_DEADLINE) {
            proto.setDeadlineMillis(lease.deadlineMillis());
        }
        return proto.build();
    }

    /** Decodes a lease. If its owner equals {@code known}, the key of the instance with this lease id, that object is reused. */
    static Lease lease(LeaseRecord proto, @Nullable InstanceKey known) {
        rejectUnknown(proto);
        return new Lease(
                proto.getLeaseId(),
                owner(proto, known),
                proto.getTtlMillis(),
                proto.hasDeadlineMillis() ? proto.getDeadlineMillis() : Lease.NO_DEADLINE,
                proto.getRenewals());
    }

    private static LeaseOwner owner(LeaseRecord proto, @Nullable InstanceKey known) {
        if (proto.hasSession()) {
            return new SessionName(LockCodec.name(!proto.hasKey(), proto.getSession(), proto));
        }
        require(proto.hasKey(), proto, "key");
        InstanceKey key = known == null
                ? SharedTypesCodec.key(proto.getKey())
                : SharedTypesCodec.key(proto.getKey(), known.service());
        return known != null && known.equals(key) ? known : key;
    }

    static ReplacedLeaseRecord toProto(ReplacedLease lease) {
        return ReplacedLeaseRecord.newBuilder()
                .setLeaseId(lease.id())
                .setKey(toProto(lease.owner()))
                .build();
    }

    static ReplacedLease replacedLease(ReplacedLeaseRecord proto) {
        rejectUnknown(proto);
        require(proto.hasKey(), proto, "key");
        return new ReplacedLease(proto.getLeaseId(), SharedTypesCodec.key(proto.getKey()));
    }

    /** Encodes the owner of a lease, which must be an instance. */
    private static io.serviceregistry.proto.log.v1.InstanceKey toProto(LeaseOwner owner) {
        return SharedTypesCodec.toProto((InstanceKey) owner);
    }
}
