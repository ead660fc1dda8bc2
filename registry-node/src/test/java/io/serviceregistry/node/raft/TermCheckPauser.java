package io.serviceregistry.node.raft;

import java.lang.reflect.Field;
import java.util.AbstractList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Pauses a member's thread after the term check of an entry and before it locks the log, so that other threads can use the log meanwhile.
 * The pause occurs at the first access to the entries after the division lock is released.
 */
final class TermCheckPauser implements ServerInterceptor {
    private final ThreadPausePoint pause;
    private volatile Object division = new Object();

    TermCheckPauser(ThreadPausePoint pause) {
        this.pause = pause;
    }

    /** Sets the member whose calls are intercepted. */
    void attachTo(TestRaftMember member) {
        division = member.node().division();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                if (message instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0) {
                    replaceEntries(append);
                }
                super.onMessage(message);
            }
        };
    }

    /** Replaces the request's private entry list, which Protobuf returns without copying, with one that can pause its reader. */
    private void replaceEntries(AppendEntriesRequestProto append) {
        try {
            Field entries = AppendEntriesRequestProto.class.getDeclaredField("entries_");
            entries.setAccessible(true);
            entries.set(append, new PausingList(append.getEntriesList()));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private final class PausingList extends AbstractList<LogEntryProto> {
        private final List<LogEntryProto> entries;
        private boolean checked;

        PausingList(List<LogEntryProto> entries) {
            this.entries = entries;
        }

        @Override
        public boolean isEmpty() {
            if (Thread.holdsLock(division)) {
                checked = true;
            } else if (checked) {
                pause.pauseIfArmed();
            }
            return entries.isEmpty();
        }

        @Override
        public LogEntryProto get(int index) {
            return entries.get(index);
        }

        @Override
        public int size() {
            return entries.size();
        }
    }
}
