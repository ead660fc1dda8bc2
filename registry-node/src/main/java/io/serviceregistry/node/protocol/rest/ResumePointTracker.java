package io.serviceregistry.node.protocol.rest;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tracks the point from which the client of a watch can resume. As a server-sent event id, it has the form
 * {@code CLUSTER_ID@FOUNDING_ID:REVISION}. The bootstrap id ({@code FOUNDING_ID}) is omitted if the cluster has none. A federated
 * watch appends {@code ~RESUME_TAG}.
 */
final class ResumePointTracker {
    private static final Pattern ID = Pattern.compile("(.+?)(?:@([0-9]{1,16}))?:([^:~]+)(?:~([0-9]{1,16}))?");

    private volatile ResumePoint reached;

    /** A resumed stream has no {@code synced} event, so the cluster's ids come from the request until the first bookmark. */
    ResumePointTracker(WatchRequest request) {
        this.reached = request.getResume();
    }

    /** Returns the resume point after an event, or empty if the client's state is incomplete at that point. */
    Optional<ResumePoint> after(WatchResponse response) {
        ResponseHeader synced = response.getSynced().getHeader();
        ResumePoint.Builder next = switch (response.getContentCase()) {
            case SYNCED ->
                ResumePoint.newBuilder()
                        .setClusterId(synced.getClusterId())
                        .setFoundingId(synced.getFoundingId())
                        .setRevision(synced.getRevision())
                        .setResumeTag(synced.getResumeTag());
            case BOOKMARK ->
                reached.toBuilder()
                        .setFoundingId(response.getBookmark().getHeader().getFoundingId())
                        .setRevision(response.getBookmark().getRevision())
                        .setResumeTag(response.getBookmark().getHeader().getResumeTag());
            case CHANGES ->
                response.getChanges().getContinues()
                        ? null
                        : reached.toBuilder().setRevision(response.getChanges().getToRevision());
            case SNAPSHOT, RESYNC, CONTENT_NOT_SET -> null;
        };
        if (next == null) {
            return Optional.empty();
        }
        ResumePoint point = next.build();
        reached = point;
        return Optional.of(point);
    }

    static String format(ResumePoint point) {
        String founding = point.getFoundingId() == 0 ? "" : "@" + point.getFoundingId();
        String tag = point.getResumeTag() == 0 ? "" : "~" + Long.toUnsignedString(point.getResumeTag());
        return point.getClusterId() + founding + ':' + Long.toUnsignedString(point.getRevision()) + tag;
    }

    /** Parses the event id that a client sends in a header. */
    static ResumePoint parse(String header, String id) {
        Matcher parts = ID.matcher(id);
        if (!parts.matches()) {
            throw invalidId(header, id);
        }
        try {
            return ResumePoint.newBuilder()
                    .setClusterId(parts.group(1))
                    .setFoundingId(parts.group(2) == null ? 0 : Long.parseLong(parts.group(2)))
                    .setRevision(Long.parseUnsignedLong(parts.group(3)))
                    .setResumeTag(parts.group(4) == null ? 0 : Long.parseLong(parts.group(4)))
                    .build();
        } catch (NumberFormatException e) {
            throw invalidId(header, id);
        }
    }

    private static FieldValidationException invalidId(String header, String id) {
        return new FieldValidationException(header, id, "the id of an event, such as local@1798291234567890:42");
    }
}
