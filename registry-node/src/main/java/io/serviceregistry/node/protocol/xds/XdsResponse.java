package io.serviceregistry.node.protocol.xds;

import static io.serviceregistry.node.protocol.xds.XdsMessageWriter.message;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** A {@code DiscoveryResponse} under construction. It refers to the shared bytes of its resources, and does not copy them. */
final class XdsResponse {
    private final XdsResourceType type;
    private final List<ByteString> parts = new ArrayList<>();
    private final List<Runnable> onSent = new ArrayList<>();
    private long version;
    private int size;

    /** Creates an empty response. {@code version} is the sum of the hashes of the resources that the client has and keeps. */
    XdsResponse(XdsResourceType type, long version) {
        this.type = type;
        this.version = version;
    }

    /** Adds a resource. {@code replacedHash} is the hash of the resource that it replaces if the version includes that, and otherwise 0. */
    void add(XdsResource resource, long replacedHash) {
        add(resource.bytes());
        version += resource.hash() - replacedHash;
    }

    /** Adds the reason why a resource is missing. Clients that do not know this field ignore it. */
    void addError(String name, Code code, String text) {
        XdsMessageWriter error = message()
                .add(XdsField.ERROR_RESOURCE, message().add(XdsField.RESOURCE_NAME, name))
                .add(
                        XdsField.ERROR_DETAIL,
                        message().add(XdsField.STATUS_CODE, code.getNumber()).add(XdsField.STATUS_MESSAGE, text));
        add(message().add(XdsField.RESPONSE_ERRORS, error).toByteString());
    }

    /** Adds a task that records the effect of this response. It does not run if the response is dropped for lack of memory. */
    void whenSent(Runnable task) {
        onSent.add(task);
    }

    void markSent() {
        onSent.forEach(Runnable::run);
    }

    /** Returns the sum of the hashes of all resources that the client has after this response. */
    long version() {
        return version;
    }

    /** Returns the size of the resources and errors in bytes. */
    int size() {
        return size;
    }

    ByteString encode(String nonce) {
        return message()
                .add(XdsField.RESPONSE_VERSION, HexFormat.of().toHexDigits(version))
                .add(XdsField.RESPONSE_TYPE, type.url())
                .add(XdsField.RESPONSE_NONCE, nonce)
                .toByteString()
                .concat(ByteString.copyFrom(parts));
    }

    private void add(ByteString part) {
        parts.add(part);
        size += part.size();
    }
}
