package io.serviceregistry.node.protocol.xds;

import com.google.rpc.Code;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.config.value.MessageEscaper;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subscription of one stream to one resource type. It has at most one unacknowledged response, so a slow client skips intermediate
 * states. A rejected response counts as delivered: it is not repeated, and the next change is sent as usual. Confined to the xDS thread.
 */
abstract sealed class XdsSubscription implements FairPushQueue.Push
        permits XdsConfigSubscription, XdsEndpointSubscription, JavaClusterSubscription {
    /** Maximum number of instances that one push reads, unless it has only one resource. Bounds the time for which it occupies the thread. */
    static final int MAX_INSTANCES_PER_PUSH = 50_000;

    /** Estimated heap for one subscribed name, without its text. */
    private static final int NAME_BYTES = 400;

    final XdsStream stream;
    final XdsResourceType type;

    /** The nonce of the unacknowledged response, or null if there is none. */
    private @Nullable String awaitedNonce;

    XdsSubscription(XdsStream stream, XdsResourceType type) {
        this.stream = stream;
        this.type = type;
    }

    /** Returns the estimated heap that a subscription to these names needs. Each is stored whole, and in parts. */
    static long estimatedBytes(Set<String> names) {
        return names.stream().mapToLong(name -> NAME_BYTES + 2L * name.length()).sum();
    }

    /** Replaces the subscribed names, and returns true if any is new. */
    abstract boolean subscribe(Set<String> names);

    /** Returns the valid names. */
    abstract Stream<XdsResourceName> names();

    /** Marks all resources as possibly changed. */
    abstract void invalidate();

    /** Returns the flow of the push queue in which to wait, or empty if no resource may have changed. */
    abstract Optional<Object> findPendingFlow();

    /** Returns the next response, or empty if the client is up to date. */
    abstract Optional<XdsResponse> nextResponse(AuthorizedReadView from);

    /** Removes the listeners of this subscription, and drops its names. */
    abstract void close();

    /** Applies a request, and returns true if it has a new name. */
    final boolean onRequest(XdsRequest request) {
        if (request.nonce().equals(awaitedNonce)) {
            awaitedNonce = null;
        }
        request.rejection().ifPresent(reason -> stream.counters().onNack(stream.client(), type, reason));
        // New names do not wait: gRPC does not acknowledge a response that arrives while it subscribes to nothing.
        boolean added = !request.repeatsNames() && subscribe(request.names());
        if (added) {
            awaitedNonce = null;
        }
        schedule();
        return added;
    }

    final void onSent(String nonce) {
        awaitedNonce = nonce;
    }

    /** Returns true if a response may be due, and no earlier one is unacknowledged. */
    final boolean canSend() {
        return awaitedNonce == null && findPendingFlow().isPresent();
    }

    /** Queues a push if one may be due. */
    final void schedule() {
        findPendingFlow().ifPresent(this::schedule);
    }

    final void schedule(Object flow) {
        if (awaitedNonce == null) {
            stream.pushes().add(flow, this);
        }
    }

    @Override
    public final void run() {
        stream.push(this);
    }

    /** A subscribed name. An invalid or denied name gets an error in place of its resource, because a stream may serve many services. */
    class Entry {
        final String text;
        final @Nullable XdsResourceName name;
        private final String syntaxError;
        private @Nullable XdsOmission reported;

        Entry(String text) {
            XdsResourceName parsed = null;
            String error = "";
            try {
                parsed = XdsResourceName.parse(text, stream.client().namespace());
            } catch (FieldValidationException e) {
                error = String.valueOf(e.getMessage());
            }
            this.text = text;
            this.name = parsed;
            this.syntaxError = error;
        }

        /** Returns the topic of this name's endpoints, which is also its flow in the push queue. */
        final Object flow() {
            return name == null ? type : name.topic();
        }

        /** Returns true for the empty cluster, which needs no permission. */
        final boolean isEmptyCluster() {
            return text.equals(XdsConfigEncoder.EMPTY_CLUSTER);
        }

        /**
         * Returns true if this name is served like an unknown service while it is denied. gRPC for Node.js keeps a deleted resource in its cache,
         * and so would ignore its return. Listeners and clusters reveal nothing, because they depend only on the name.
         */
        final boolean isEmptyWhileDenied() {
            return name != null && stream.client().library() == XdsClientInfo.Library.GRPC_NODE_JS;
        }

        /** Returns the name if it is valid and the caller may discover its service. */
        final Optional<XdsResourceName> findAllowed(AuthorizedReadView from) {
            return Optional.ofNullable(name).filter(valid -> from.permissions().canDiscover(valid.service()));
        }

        /** Records that the name is served, so that its next error is counted and logged. */
        final void clearError() {
            reported = null;
        }

        /** Adds the reason why this name is invalid or denied to a response. */
        final void addErrorTo(XdsResponse response) {
            if (name == null) {
                addErrorTo(response, XdsOmission.INVALID_NAME, Code.INVALID_ARGUMENT, syntaxError);
            } else {
                addErrorTo(response, XdsOmission.DENIED_NAME, Code.PERMISSION_DENIED, stream.denial(name.service()));
            }
        }

        /** Adds the reason why this name is not served to a response, and counts and logs it once. */
        final void addErrorTo(XdsResponse response, XdsOmission reason, Code code, String error) {
            response.addError(text, code, error);
            report(reason, error);
        }

        /** Counts and logs why this name is not served, unless that was the last reason too. */
        final void report(XdsOmission reason, String error) {
            if (reported != reason) {
                reported = reason;
                String subject = MessageEscaper.quote(text) + " for client "
                        + stream.client().label();
                stream.counters().onOmission(reason, 1, subject, error);
            }
        }
    }
}
