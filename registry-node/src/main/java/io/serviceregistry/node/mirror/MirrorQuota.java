package io.serviceregistry.node.mirror;

import java.util.HashMap;
import java.util.Map;

/**
 * Limits the instances and the estimated bytes of the mirrors, for each remote and for the node. A mirror is charged for the larger of its
 * content and the data that it is receiving, so the heap holds at most twice the limit. Thread-safe.
 */
public final class MirrorQuota {
    /** Bytes that a remote may use for each instance of its own limit: about ten times a typical instance. */
    static final long BYTES_PER_INSTANCE = 8 << 10;

    /** Minimum byte limit of a remote, so that a few instances of the maximum size fit. */
    static final long MIN_REMOTE_BYTES = 1 << 20;

    private final int maxInstances;
    private final long maxBytes;
    private final Map<String, Usage> remotes = new HashMap<>();
    private final Usage node = new Usage();

    private static final class Usage {
        long instances;
        long bytes;

        void add(long moreInstances, long moreBytes) {
            instances += moreInstances;
            bytes += moreBytes;
        }
    }

    public MirrorQuota(int maxInstances, long maxBytes) {
        this.maxInstances = maxInstances;
        this.maxBytes = maxBytes;
    }

    /** Returns an empty share for a mirror of the given remote. */
    public Share newShare(String remoteName) {
        return new Share(remoteName);
    }

    /** The part of the quota that one mirror uses. */
    public final class Share {
        private final String remoteName;
        private final Usage own = new Usage();
        private volatile int remoteLimit;

        private Share(String remoteName) {
            this.remoteName = remoteName;
        }

        /** Sets the maximum number of instances in all mirrors of the remote, or 0 if only the node's limits apply. */
        public void setRemoteLimit(int instances) {
            remoteLimit = instances;
        }

        /**
         * Sets the size of this share.
         *
         * @param ownInstances the instances to check against the limits, which are fewer than those charged while a smaller snapshot
         *     replaces the content
         * @throws MirrorImportException if a limit would be exceeded. The share is then unchanged
         */
        void reserve(long ownInstances, long ownBytes, MirrorContent kept) {
            synchronized (MirrorQuota.this) {
                Usage remote = remotes.getOrDefault(remoteName, new Usage());
                long moreInstances = ownInstances - own.instances;
                long moreBytes = ownBytes - own.bytes;
                if (remoteLimit > 0) {
                    String remedy = "the --max-instances of \"registryctl federation connect\"";
                    check(remote.instances + moreInstances, remoteLimit, "instances for this remote", remedy);
                    long remoteBytes = Math.max(MIN_REMOTE_BYTES, remoteLimit * BYTES_PER_INSTANCE);
                    check(remote.bytes + moreBytes, remoteBytes, "bytes for this remote", remedy);
                }
                check(
                        node.instances + moreInstances,
                        maxInstances,
                        "instances for all remotes",
                        "federation.max-instances");
                check(node.bytes + moreBytes, maxBytes, "bytes for all remotes", "federation.max-size");
                set(Math.max(ownInstances, kept.size()), Math.max(ownBytes, kept.bytes()));
            }
        }

        /** Reserves the size of content that is being loaded, or throws {@link MirrorImportException}. */
        public void reserve(MirrorContent content) {
            reserve(content.size(), content.bytes(), MirrorContent.EMPTY);
        }

        /** Reduces this share to the size of the given content. */
        public void shrinkTo(MirrorContent content) {
            synchronized (MirrorQuota.this) {
                set(content.size(), content.bytes());
            }
        }

        private void set(long instances, long bytes) {
            Usage remote = remotes.computeIfAbsent(remoteName, name -> new Usage());
            remote.add(instances - own.instances, bytes - own.bytes);
            node.add(instances - own.instances, bytes - own.bytes);
            own.add(instances - own.instances, bytes - own.bytes);
            if (remote.bytes == 0) {
                remotes.remove(remoteName);
            }
        }
    }

    private static void check(long needed, long limit, String unit, String setting) {
        if (needed > limit) {
            throw new MirrorImportException(
                    LinkFailure.Kind.TOO_LARGE,
                    "the namespace exceeds the limit of " + limit + ' ' + unit + "; raise " + setting
                            + ", or grant the token fewer services");
        }
    }
}
