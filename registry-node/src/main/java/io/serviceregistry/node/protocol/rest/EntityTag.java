package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.linecorp.armeria.common.RequestHeaders;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Computes the weak ETag of a response: a digest of its catalog content, which is the same on every node.
 *
 * <p>The response header is excluded, because it identifies the node. The global revision is not used, because it changes with every write,
 * and clients of an unchanged service would download it again and again.
 *
 * <p>The ETag of a single instance ends with its modified revision, so that it can serve as the precondition of an update.
 */
final class EntityTag {
    private static final int BYTES = 16; // half of the SHA-256, enough to avoid collisions

    /** The wildcard that matches any ETag. */
    static final String ANY = "*";

    /** A revision that the registry never reaches, so a precondition with it always fails. */
    static final long UNMATCHABLE_REVISION = Long.MAX_VALUE;

    private static final Pattern INSTANCE_TAG = Pattern.compile("(?:W/)?\"[\\w-]{22}\\.([1-9][0-9]{0,17})\"");

    private EntityTag() {}

    /** Returns true if the method's responses have an ETag. Only catalog reads do; node status differs on every call. */
    static boolean appliesTo(RestBinding binding) {
        return binding.kind() == CallKind.READ
                && !binding.method().isServerStreaming()
                && binding.method().getInputType().findFieldByName("read") != null;
    }

    /** Returns the ETag of a response, which must not contain lease state. */
    static String of(String clusterId, Message response) {
        MessageDigest digest = start(clusterId, response);
        return format(
                digest,
                response instanceof GetInstanceResponse found
                        ? "." + found.getInstance().getModifiedRevision()
                        : "");
    }

    /**
     * Returns the ETag that {@link #of(String, Message)} computes for a whole lookup response.
     *
     * @param rest the response without its instances
     * @param instances the {@link #canonical} encoding of each instance, as a field of the response
     */
    static String of(String clusterId, DiscoverResponse rest, Stream<byte[]> instances) {
        MessageDigest digest = start(
                clusterId,
                DiscoverResponse.newBuilder()
                        .setHeader(rest.getHeader())
                        .setService(rest.getService())
                        .build());
        instances.forEach(digest::update);
        digest.update(canonical(rest.toBuilder().clearHeader().clearService().build()));
        return format(digest, "");
    }

    /** Returns the encoding of a message that is the same on every node. */
    static byte[] canonical(Message message) {
        byte[] bytes = new byte[message.getSerializedSize()];
        CodedOutputStream coded = CodedOutputStream.newInstance(bytes);
        coded.useDeterministicSerialization();
        try {
            message.writeTo(coded);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes;
    }

    private static MessageDigest start(String clusterId, Message response) {
        Message.Builder content = response.toBuilder();
        FieldDescriptor headerField = response.getDescriptorForType().findFieldByName("header");
        content.clearField(headerField);
        if (response.getField(headerField) instanceof ResponseHeader header && header.hasCluster()) {
            // A cached response must not hide a failover, or that its mirror has become stale.
            content.setField(
                    headerField,
                    ResponseHeader.newBuilder()
                            .setCluster(header.getCluster())
                            .setClusterId(header.getClusterId())
                            .setStale(header.getStale())
                            .build());
        }
        MessageDigest digest = sha256();
        digest.update(clusterId.getBytes(StandardCharsets.UTF_8));
        digest.update(canonical(content.build()));
        return digest;
    }

    private static String format(MessageDigest digest, String revision) {
        byte[] half = Arrays.copyOf(digest.digest(), BYTES);
        return "W/\"" + Base64.getUrlEncoder().withoutPadding().encodeToString(half) + revision + '"';
    }

    /** Returns the revision in the ETag of an instance, or empty for any other tag. */
    static OptionalLong revision(String tag) {
        Matcher matcher = INSTANCE_TAG.matcher(tag);
        return matcher.matches() ? OptionalLong.of(Long.parseLong(matcher.group(1))) : OptionalLong.empty();
    }

    /** Returns the ETags in a header, which may occur more than once. */
    static List<String> parseHeader(RequestHeaders headers, CharSequence name) {
        if (!headers.contains(name)) {
            return List.of();
        }
        return headers.getAll(name).stream()
                .flatMap(value -> Stream.of(value.split(",", -1)))
                .map(String::strip)
                .toList();
    }

    /** Returns true if the tag matches an {@code If-None-Match} list, using weak comparison as RFC 9110 requires. */
    static boolean matches(List<String> ifNoneMatch, String tag) {
        return ifNoneMatch.stream()
                .anyMatch(one -> one.equals(ANY) || opaque(one).equals(opaque(tag)));
    }

    private static String opaque(String tag) {
        return tag.startsWith("W/") ? tag.substring(2) : tag;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // every JDK supports SHA-256
        }
    }
}
