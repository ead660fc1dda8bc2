package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.http.ConditionalHeaders;
import java.util.List;

/**
 * Translates HTTP precondition headers to the equivalent request fields. They are thus evaluated when the write is applied, and a retry
 * gets the outcome of the first attempt. A header without an exact equivalent is rejected.
 */
final class WritePreconditions {
    private static final String EXPECTED_REVISION = "expected_revision";
    private static final String IF_ABSENT = "if_absent";
    private static final String IF_REVISION = "if_revision";
    private static final List<String> FIELDS =
            List.of(EXPECTED_REVISION, IF_ABSENT, IF_REVISION, "previous_lease_id", "lease_id");
    private static final List<String> ANY = List.of(EntityTag.ANY);

    private WritePreconditions() {}

    /** Returns true if the method supports {@code If-Match} with the ETag of an instance. */
    static boolean supportsIfMatch(RestBinding binding) {
        return binding.method().getInputType().findFieldByName(EXPECTED_REVISION) != null;
    }

    /** Returns true if the method supports {@code If-None-Match: *}. */
    static boolean supportsIfNoneMatch(RestBinding binding) {
        return binding.method().getInputType().findFieldByName(IF_ABSENT) != null;
    }

    /** Copies the precondition headers into the request message. Returns true if it set a precondition that can fail. */
    static boolean read(RestBinding binding, RequestHeaders headers, Message.Builder request) {
        if (binding.kind() == CallKind.READ) {
            return false;
        }
        List<String> match = EntityTag.parseHeader(headers, HttpHeaderNames.IF_MATCH);
        List<String> noneMatch = EntityTag.parseHeader(headers, HttpHeaderNames.IF_NONE_MATCH);
        String hint = hint(binding);
        ConditionalHeaders.requireNone(headers, HttpHeaderNames.IF_UNMODIFIED_SINCE, hint);
        boolean matchesAny = match.equals(ANY) && requiresExisting(binding);
        if (!matchesAny && !match.isEmpty()) {
            if (!supportsIfMatch(binding)) {
                ConditionalHeaders.requireNone(headers, HttpHeaderNames.IF_MATCH, hint);
            }
            set(request, EXPECTED_REVISION, revision(match), HttpHeaderNames.IF_MATCH);
        }
        if (!noneMatch.isEmpty()) {
            if (!supportsIfNoneMatch(binding) || !noneMatch.equals(ANY)) {
                ConditionalHeaders.requireNone(headers, HttpHeaderNames.IF_NONE_MATCH, hint);
            }
            set(request, IF_ABSENT, true, HttpHeaderNames.IF_NONE_MATCH);
        }
        return !noneMatch.isEmpty() || (!match.isEmpty() && !matchesAny);
    }

    /** Returns true if the method responds with 404 for a missing resource anyway, which satisfies {@code If-Match: *}. */
    private static boolean requiresExisting(RestBinding binding) {
        boolean onKey =
                binding.method().getInputType().findFieldByName(IF_REVISION) != null; // deleting an absent key succeeds
        return !onKey && (binding.http() == HttpMethod.PATCH || binding.http() == HttpMethod.DELETE);
    }

    private static long revision(List<String> tags) {
        List<Long> revisions = tags.stream()
                .flatMap(tag -> EntityTag.revision(tag).stream().boxed())
                .distinct()
                .toList();
        if (revisions.size() > 1) {
            throw FieldValidationException.describing("if-match", revisions.size() + " tags", "the tag of one answer");
        }
        return revisions.isEmpty() ? EntityTag.UNMATCHABLE_REVISION : revisions.get(0);
    }

    private static void set(Message.Builder request, String name, Object value, CharSequence header) {
        FieldDescriptor field = request.getDescriptorForType().findFieldByName(name);
        OneofChecks.requireNoOther(request, field, header.toString());
        if (request.hasField(field) && !request.getField(field).equals(value)) {
            throw new FieldValidationException(name, request.getField(field).toString(), value + ", as in " + header);
        }
        request.setField(field, value);
    }

    private static String hint(RestBinding binding) {
        List<String> fields = FIELDS.stream()
                .filter(name -> binding.method().getInputType().findFieldByName(name) != null)
                .toList();
        return fields.isEmpty() ? "none: this call has no conditions" : "none: use " + String.join(" or ", fields);
    }
}
