package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.replication.StateJudge;

/** A fake state verifier that is controlled by the test and ignores applied entries. */
public final class ManualJudge implements StateJudge {
    private volatile boolean trusted = true;
    private volatile long agreedIndex;

    /** Returns a verifier that treats every log index as already verified. */
    public static ManualJudge content() {
        ManualJudge judge = new ManualJudge();
        judge.agreedAt(Long.MAX_VALUE);
        return judge;
    }

    /** Sets whether the state is trusted or has diverged. */
    public void trusts(boolean now) {
        trusted = now;
    }

    /** Sets the last log index at which the state matched the majority's. */
    public void agreedAt(long index) {
        agreedIndex = index;
    }

    @Override
    public void restored(StateImage image) {}

    @Override
    public void applied(StateImage image) {}

    @Override
    public boolean isTrusted() {
        return trusted;
    }

    @Override
    public long agreedIndex() {
        return agreedIndex;
    }
}
