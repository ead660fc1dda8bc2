package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.replication.StateVerifier;

/** A fake state verifier that is controlled by the test and ignores applied entries. */
public final class ManualStateVerifier implements StateVerifier {
    private volatile boolean trusted = true;
    private volatile long agreedIndex;

    /** Returns a verifier that treats every log index as already verified. */
    public static ManualStateVerifier alwaysVerified() {
        ManualStateVerifier verifier = new ManualStateVerifier();
        verifier.setVerifiedIndex(Long.MAX_VALUE);
        return verifier;
    }

    /** Sets whether the state is trusted or has diverged. */
    public void setTrusted(boolean now) {
        trusted = now;
    }

    /** Sets the last log index at which the state matched the majority's. */
    public void setVerifiedIndex(long index) {
        agreedIndex = index;
    }

    @Override
    public void onRestore(StateImage image) {}

    @Override
    public void onApply(StateImage image) {}

    @Override
    public boolean isTrusted() {
        return trusted;
    }

    @Override
    public long verifiedIndex() {
        return agreedIndex;
    }
}
