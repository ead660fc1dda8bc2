package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.require;
import static io.serviceregistry.node.codec.DecodedFieldValidator.text;

import com.google.protobuf.Message;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.LockFence;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.ResumeLocks;
import io.serviceregistry.node.core.lock.SessionOrigin;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.proto.log.v1.LockClaimRecord;
import io.serviceregistry.proto.log.v1.LockFenceRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.LoggedCommand.CommandCase;
import io.serviceregistry.proto.log.v1.NameRecord;
import io.serviceregistry.proto.log.v1.SessionRecord;
import org.pcollections.TreePSet;

/** Converts the commands and snapshot records of the lock domain to and from protobuf. */
final class LockCodec {
    private LockCodec() {}

    static void register(CommandCodecRegistry formats) {
        formats.encoder(
                ResumeLocks.class,
                (command, out) -> out.getResumeLocksBuilder()
                        .setSkipWait(command.skipWait())
                        .setSkipRemotes(command.skipRemotes())
                        .setReclaimNamespace(text(command.reclaimNamespace(), "reclaimNamespace")));
        formats.decoder(
                CommandCase.RESUME_LOCKS,
                LoggedCommand::getResumeLocks,
                proto -> new ResumeLocks(proto.getSkipWait(), proto.getSkipRemotes(), proto.getReclaimNamespace()));
        formats.encoder(OpenSession.class, (command, out) -> out.setOpenSession(toProto(command.spec())));
        formats.decoder(CommandCase.OPEN_SESSION, LoggedCommand::getOpenSession, proto -> new OpenSession(spec(proto)));
        formats.encoder(
                CloseSession.class,
                (command, out) -> out.getCloseSessionBuilder()
                        .setNamespace(text(command.namespace(), "namespace"))
                        .setSessionId(command.sessionId())
                        .setIfEtag(command.ifEtag()));
        formats.decoder(
                CommandCase.CLOSE_SESSION,
                LoggedCommand::getCloseSession,
                proto -> new CloseSession(proto.getNamespace(), proto.getSessionId(), proto.getIfEtag()));
        formats.encoder(
                AcquireLock.class,
                (command, out) -> out.getAcquireLockBuilder()
                        .setLock(toProto(command.lock()))
                        .setSessionId(command.sessionId())
                        .setValue(text(command.value(), "value"))
                        .setEnqueue(command.enqueue()));
        formats.decoder(
                CommandCase.ACQUIRE_LOCK,
                LoggedCommand::getAcquireLock,
                proto -> new AcquireLock(
                        name(proto.hasLock(), proto.getLock(), proto),
                        proto.getSessionId(),
                        proto.getValue(),
                        proto.getEnqueue()));
        formats.encoder(
                ReleaseLock.class,
                (command, out) -> out.getReleaseLockBuilder()
                        .setLock(toProto(command.lock()))
                        .setSessionId(command.sessionId()));
        formats.decoder(
                CommandCase.RELEASE_LOCK,
                LoggedCommand::getReleaseLock,
                proto -> new ReleaseLock(name(proto.hasLock(), proto.getLock(), proto), proto.getSessionId()));
    }

    static NameRecord toProto(QualifiedName name) {
        return NameRecord.newBuilder()
                .setNamespace(text(name.namespace(), "namespace"))
                .setName(text(name.name(), "name"))
                .build();
    }

    /** Decodes the name that {@code parent} must contain. */
    static QualifiedName name(boolean present, NameRecord proto, Message parent) {
        require(present, parent, "name");
        rejectUnknown(proto);
        return new QualifiedName(proto.getNamespace(), proto.getName());
    }

    static SessionRecord toProto(LockSession session) {
        return SessionRecord.newBuilder()
                .setSessionId(session.id())
                .setSpec(toProto(session.spec()))
                .setCreatedRevision(session.createdRevision())
                .setOpener(text(session.opener(), "opener"))
                .setRevoked(session.revoked())
                .setOpenedBy(text(session.origin().caller(), "openedBy"))
                .setAddress(text(session.origin().address(), "address"))
                .setOpenedAtUnixMillis(session.origin().openedAtUnixMillis())
                .build();
    }

    static LockSession session(SessionRecord proto) {
        rejectUnknown(proto);
        return new LockSession(
                proto.getSessionId(),
                spec(proto.getSpec()),
                proto.getCreatedRevision(),
                proto.getOpener(),
                proto.getRevoked(),
                new SessionOrigin(proto.getOpenedBy(), proto.getAddress(), proto.getOpenedAtUnixMillis()));
    }

    static LockClaimRecord toProto(LockClaim claim) {
        return LockClaimRecord.newBuilder()
                .setLock(toProto(claim.lock()))
                .setCreatedRevision(claim.position().revision())
                .setSessionId(claim.sessionId())
                .setValue(text(claim.value(), "value"))
                .setToken(claim.token())
                .setModifiedRevision(claim.modifiedRevision())
                .setGrantedAtUnixMillis(claim.grantedAtUnixMillis())
                .build();
    }

    static LockClaim claim(LockClaimRecord proto) {
        rejectUnknown(proto);
        QualifiedName lock = name(proto.hasLock(), proto.getLock(), proto);
        return new LockClaim(
                new LockClaim.Position(lock, proto.getCreatedRevision()),
                proto.getSessionId(),
                proto.getValue(),
                proto.getToken(),
                proto.getModifiedRevision(),
                proto.getGrantedAtUnixMillis());
    }

    private static io.serviceregistry.proto.log.v1.OpenSession toProto(SessionSpec spec) {
        return io.serviceregistry.proto.log.v1.OpenSession.newBuilder()
                .setName(toProto(spec.name()))
                .setTtlMillis(spec.ttlMillis())
                .setDeleteKeys(spec.deleteKeys())
                .setLockDelayMillis(spec.lockDelayMillis())
                .setAttributes(text(spec.attributes(), "attributes"))
                .build();
    }

    private static SessionSpec spec(io.serviceregistry.proto.log.v1.OpenSession proto) {
        rejectUnknown(proto);
        return new SessionSpec(
                name(proto.hasName(), proto.getName(), proto),
                proto.getTtlMillis(),
                proto.getDeleteKeys(),
                proto.getLockDelayMillis(),
                proto.getAttributes());
    }

    static LockFenceRecord.Builder toProto(LockFence fence) {
        return LockFenceRecord.newBuilder()
                .setRestoring(fence.restoring())
                .setLongestHoldMillis(fence.longestHoldMillis())
                .setUntilMillis(fence.untilMillis())
                .addAllUnconfirmedRemotes(fence.unconfirmedRemotes())
                .addAllMovedNamespaces(fence.movedNamespaces());
    }

    static LockFence fence(LockFenceRecord proto) {
        rejectUnknown(proto);
        return new LockFence(
                proto.getRestoring(),
                proto.getLongestHoldMillis(),
                proto.getUntilMillis(),
                TreePSet.from(proto.getUnconfirmedRemotesList()),
                TreePSet.from(proto.getMovedNamespacesList()));
    }
}
